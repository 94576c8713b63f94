package io.millrace.standby.machine;

import com.google.common.collect.Sets;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Turns topics of this cluster into copies: new ones, and those from the time when it was the primary, which may have to be rewound.
 *
 * @param isSelected says whether the link asks for a topic
 * @param uncompacted the topics that the primary does not compact
 * @param notes gets the topics that cannot become copies
 */
record TopicAdoption(
        Situation at,
        Primary primary,
        Predicate<String> isSelected,
        Set<String> uncompacted,
        Map<String, TopicNote> notes) {
    /** @param isUsed whether it may have producers and groups */
    private record Decided(TopicImage topic, TopicStep step, boolean isUsed) {}

    Step run(Supplier<Step> then) {
        return decide(Set.of(), false, () -> resume(then));
    }

    /**
     * A rewound topic stays stopped until no group is ahead of it, because its former consumers can commit offsets up to the truncation. An
     * abandoned promotion also leaves stopped topics. The limit is the last stable offset, because the primary may commit a transaction
     * that this cluster had aborted.
     */
    private Step resume(Supplier<Step> then) {
        List<TopicImage> stopped = CopyQueries.marked(at.image(), mark -> mark.role() == CopyMark.Role.STOPPED);
        List<TopicPartition> partitions = CopyQueries.partitions(stopped);
        Supplier<Step> copy =
                () -> at.mark(PairRules.remark(at.image(), CopyMark.Role.STOPPED, CopyMark.Role.COPY), then);
        return at.afterMarks(
                stopped,
                () -> at.ownOffsets(
                        Step.Bound.END,
                        partitions,
                        ends -> at.ownOffsets(
                                Step.Bound.STABLE,
                                partitions,
                                stable -> GroupRewind.run(stopped, ends, stable, copy))));
    }

    /** @param settled the ids of the held topics whose leaders are known to take no more records */
    private Step decide(Set<Uuid> settled, boolean isFenced, Supplier<Step> then) {
        List<TopicImage> candidates = CopyQueries.marked(at.image(), mark -> !mark.isCopy()).stream()
                .filter(topic -> StandbyMarks.of(at.image(), topic.name()).isReadOnly()
                        || (isSelected.test(topic.name()) && primary.topics().containsKey(topic.name())))
                .toList();
        return at.offsets(Step.Side.OWN, Step.Bound.END, CopyQueries.partitions(candidates), ends -> {
            List<Decided> decided = candidates.stream()
                    .filter(topic -> ends.keySet().containsAll(CopyQueries.partitions(topic)))
                    .map(topic -> decide(topic, ends))
                    .toList();
            List<MetadataCommand.MarkChange> roles = newRoles(decided);
            if (!roles.isEmpty()) {
                return at.mark(roles, () -> decide(Set.of(), false, then));
            }
            List<TopicImage> copies = decided.stream()
                    .filter(each -> each.step() instanceof TopicStep.Copy)
                    .map(Decided::topic)
                    .toList();
            Set<Uuid> ids = copies.stream().map(TopicImage::id).collect(Collectors.toSet());
            if (!settled.containsAll(ids)) {
                return at.afterMarks(copies, () -> decide(Sets.union(settled, ids), false, then));
            }
            // A transaction that is still open here must not end after the other cluster has decided about its records.
            return !isFenced && !usedCopies(decided).isEmpty()
                    ? Transactions.fenceOwn(at, () -> decide(settled, true, then))
                    : adopt(decided, then);
        });
    }

    private List<MetadataCommand.MarkChange> newRoles(List<Decided> decided) {
        List<MetadataCommand.MarkChange> roles = new ArrayList<>();
        decided.forEach(each -> {
            if (each.step() instanceof TopicStep.Remark(CopyMark.Role role)) {
                roles.add(PairRules.remark(at.image(), each.topic(), role));
            }
        });
        return roles;
    }

    private Decided decide(TopicImage topic, Map<TopicPartition, Long> ends) {
        List<TopicPartition> partitions = CopyQueries.partitions(topic);
        boolean hasRecords = partitions.stream().anyMatch(partition -> ends.getOrDefault(partition, 0L) > 0);
        var local = new TopicStep.Local(
                topic.id().toString(),
                StandbyMarks.of(at.image(), topic.name()),
                CopyQueries.leaderEpoch(topic),
                compaction(topic.name()),
                partitions.stream()
                        .map(partition -> ends.getOrDefault(partition, 0L))
                        .toList(),
                partitions.stream()
                        .map(partition -> CopyQueries.uploaded(at.image(), topic, partition.partition()))
                        .toList(),
                hasRecords ? at.selects(topic.name()) : isSelected.test(topic.name()),
                isFromOlderDisks());
        Optional<DescribePrimaryCall.Source> source =
                Optional.ofNullable(primary.topics().get(topic.name()));
        return new Decided(
                topic,
                TopicStep.of(local, source, at.link.rewinds()),
                hasRecords || source.filter(local::sharesHistory).isPresent());
    }

    private TopicStep.Compaction compaction(String topic) {
        if (!at.isCompacted(topic)) {
            return TopicStep.Compaction.NONE;
        }
        return uncompacted.contains(topic) ? TopicStep.Compaction.ONLY_HERE : TopicStep.Compaction.BOTH;
    }

    private boolean isFromOlderDisks() {
        return primary.hasCopiedBeyond(Descriptions.count(at.image(), primary.clusterId()));
    }

    private static List<TopicImage> usedCopies(List<Decided> decided) {
        return decided.stream()
                .filter(each -> each.isUsed() && each.step() instanceof TopicStep.Copy)
                .map(Decided::topic)
                .toList();
    }

    private Step adopt(List<Decided> decided, Supplier<Step> then) {
        List<TopicImage> used = usedCopies(decided);
        List<MetadataCommand.MarkChange> marks = new ArrayList<>();
        List<TopicImage> incomplete = new ArrayList<>();
        for (Decided each : decided) {
            CopyMark present = StandbyMarks.of(at.image(), each.topic().name());
            if (each.step() instanceof TopicStep.Copy(CopyMark mark, boolean isIncomplete)) {
                marks.add(new MetadataCommand.MarkChange(
                        each.topic().id(), present, each.isUsed() ? mark.as(CopyMark.Role.STOPPED) : mark));
                if (isIncomplete) {
                    incomplete.add(each.topic());
                }
            } else if (each.step() instanceof TopicStep.Conflict(String reason)) {
                notes.put(each.topic().name(), TopicNote.stopped(reason));
                if (present.isReadOnly() && at.link.rewinds() && !used.isEmpty()) {
                    incomplete.add(each.topic()); // it keeps its part of the transactions that the others lose
                }
            }
        }
        return Transactions.findTopics(
                Step.Side.OWN,
                CopyQueries.partitions(incomplete),
                names -> at.markIncomplete(names, () -> at.mark(marks, then)));
    }
}
