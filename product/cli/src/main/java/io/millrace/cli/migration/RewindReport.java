package io.millrace.cli.migration;

import io.millrace.cli.command.CliException;
import io.millrace.client.OffsetReader;
import io.millrace.metadata.standby.StandbyLink;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Tells the operator which records a new link puts aside.
 *
 * @param surplus the number of offsets that only this cluster has, by topic
 * @param hasTopics whether this cluster has topics that a rewind can truncate
 * @param unrelated see {@link RewindPreview#unrelatedTopics}
 */
record RewindReport(boolean rewinds, Map<String, Long> surplus, boolean hasTopics, List<String> unrelated) {
    static final RewindReport NONE = new RewindReport(false, Map.of(), false, List.of());

    /** @throws CliException if the link rewinds, and a topic has more partitions here than in the primary */
    static RewindReport of(RewindPreview preview, StandbyLink link, OffsetReader offsets) {
        Map<TopicPartition, Long> shared = preview.sharedEnds();
        if (link.rewinds()) {
            requirePartitions(preview.topicsWithMorePartitions(shared.keySet()), link.primaryAddress());
        }
        return new RewindReport(
                link.rewinds(),
                RewindPreview.surplus(shared, offsets),
                !shared.isEmpty(),
                preview.unrelatedTopics(offsets));
    }

    private static void requirePartitions(Map<String, Integer> partitions, String primaryAddress) {
        OwnNames.names(partitions.entrySet().stream().map(topic -> topic.getKey() + " (" + topic.getValue() + ')'))
                .ifPresent(names -> {
                    throw CliException.failed(
                            "These topics cannot be rewound, because they have more partitions here than in "
                                    + primaryAddress + ": " + names
                                    + ". Run 'millrace topic alter TOPIC --partitions N' there.");
                });
    }

    /** Returns sentences about the topics that the link is not going to copy. */
    List<String> uncopied() {
        Optional<String> ofUnrelated = OwnNames.names(unrelated.stream())
                .map(names ->
                        "These topics would not be copied, because this cluster has records of its own under their names: "
                                + names + ". Leave them out with --exclude, or delete them here.");
        return Stream.concat(missingRewind().stream(), ofUnrelated.stream()).toList();
    }

    private Optional<String> missingRewind() {
        return OwnNames.names(surplus.keySet().stream())
                .filter(_ -> !rewinds)
                .map(names -> "These topics would not be copied, because they have records that the primary lacks: "
                        + names + ". To put those records aside and copy the topics, add --rewind.");
    }

    void show(PrintWriter err) {
        if (rewinds && hasTopics) {
            surplus.forEach(
                    (topic, offsets) -> err.println("Offsets that only this cluster has in " + topic + ": " + offsets));
            if (!surplus.isEmpty()) {
                err.println(
                        "An offset is a record or the marker of a transaction. If a transaction has committed only here, its earlier records are put aside with its marker.");
            }
            err.println(
                    "A topic that only this cluster compacts is put aside as a whole, and copied again."
                            + " The brokers keep the records that they put aside as unknown logs, one for each partition. That of a compacted topic also has the records that both clusters have. 'millrace topic unknown' names them, and 'millrace topic adopt ID --as NAME' makes a topic of each."
                            + " Records in tiered storage cannot be put aside: such a topic keeps them and stops, and 'millrace standby status' names it.");
            err.flush();
        }
    }
}
