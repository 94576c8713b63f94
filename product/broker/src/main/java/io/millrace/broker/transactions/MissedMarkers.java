package io.millrace.broker.transactions;

import io.millrace.coordinator.transaction.TransactionMarkerWriter.Markers;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.Deletion.TransactionOutcome;
import io.millrace.metadata.MetadataCommand.RecordTransactionOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** Finds the deleted and unknown topics that a transaction may have written to. They need its marker if they are restored or adopted. */
final class MissedMarkers {
    /** Covers the time until all leaders know of a deletion, and the difference between the clocks of brokers. */
    private static final long MARGIN_MS = 10_000;

    private MissedMarkers() {}

    /** Returns the commands that record the outcome for them, as far as the image does not have it yet. */
    static List<RecordTransactionOutcome> of(ClusterImage image, Markers markers) {
        DeletedTopics deleted = image.deleted();
        if (deleted.isEmpty()) {
            return List.of();
        }
        TransactionOutcome outcome = new TransactionOutcome(
                markers.producer().id(),
                markers.producer().epoch(),
                markers.commit(),
                markers.coordinatorEpoch(),
                markers.transactionVersion());
        List<RecordTransactionOutcome> commands = new ArrayList<>();
        for (Map.Entry<String, List<Integer>> topic : markers.partitions().entrySet()) {
            String name = topic.getKey();
            deleted.idsOnceNamed(name).stream()
                    .filter(id -> !getsMarkers(image, id, name, topic.getValue()))
                    .flatMap(id -> deleted.deletionsOf(id).stream())
                    .filter(deletion -> deletion.name().equals(name)
                            && markers.startMs() <= deletion.timeMs() + MARGIN_MS
                            && !deletion.transactions().containsKey(outcome.producerId()))
                    .forEach(deletion ->
                            commands.add(new RecordTransactionOutcome(deletion.topicId(), deletion.timeMs(), outcome)));
        }
        return commands;
    }

    private static boolean getsMarkers(ClusterImage image, Uuid id, String name, List<Integer> partitions) {
        return image.topic(id)
                .filter(topic -> topic.name().equals(name)
                        && partitions.stream()
                                .allMatch(index -> index < topic.partitions().size()))
                .isPresent();
    }
}
