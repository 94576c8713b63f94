package io.millrace.standby.machine;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StatePart;
import io.millrace.migration.records.PartitionRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** Makes the copies writable, and ends the link. It needs nothing from the primary. */
final class Promotion {
    /** Clients ignore a leader with a lower epoch than they know. The primary's epochs are those from the start of the copy. */
    private static final int EPOCH_MARGIN = 100_000;

    private Promotion() {}

    /** A producer of this cluster may have a transaction from the time when this was the primary, so all are fenced first. */
    static Step release(Situation at) {
        List<TopicImage> copies = CopyQueries.marked(at.image(), CopyMark::isCopy);
        boolean isForced = at.link.phase() == StandbyLink.Phase.FORCED;
        Supplier<Step> release = () -> Transactions.fenceOwn(
                at,
                () -> at.ownOffsets(
                        Step.Bound.END,
                        CopyQueries.partitions(copies),
                        ends -> isForced ? truncate(at, copies, ends) : open(at, copies, ends)));
        // A forced promotion can follow a rewind at once. A planned one has seen all leaders reach its cut.
        return isForced ? at.afterMarks(copies, release) : release.get();
    }

    /** Other partitions may lack records of a transaction that commits after the saved cut. Each loses its records from the first such commit on. */
    private static Step truncate(Situation at, List<TopicImage> copies, Map<TopicPartition, Long> ends) {
        return new Step.ReadSavedCut(saved -> {
            List<PartitionRange> afterCut = new ArrayList<>();
            for (TopicPartition partition : CopyQueries.partitions(copies)) {
                long end = ends.getOrDefault(partition, 0L);
                afterCut.add(new PartitionRange(
                        partition,
                        Math.min(
                                end,
                                saved.of(partition, StandbyMarks.of(at.image(), partition.topic()))
                                        .end()),
                        end,
                        false));
            }
            return new Step.FindCommits(afterCut, commits -> rewindGroups(at, copies, commits));
        });
    }

    /** Records in the bucket stay. The operator has allowed that, if they lie beyond a commit. A group can also be ahead of a log that was rewound earlier. */
    private static Step rewindGroups(Situation at, List<TopicImage> copies, Map<TopicPartition, Long> commits) {
        Map<TopicPartition, Long> kept = new HashMap<>(commits);
        for (TopicImage topic : copies) {
            for (TopicPartition partition : CopyQueries.partitions(topic)) {
                kept.merge(partition, CopyQueries.uploaded(at.image(), topic, partition.partition()), Math::max);
            }
        }
        return GroupRewind.run(copies, kept, kept, () -> open(at, copies, kept));
    }

    private static Step open(Situation at, List<TopicImage> copies, Map<TopicPartition, Long> kept) {
        List<MetadataCommand.MarkChange> marks =
                new ArrayList<>(PairRules.remark(at.image(), CopyMark.Role.HELD, CopyMark.Role.WRITABLE));
        for (TopicImage topic : copies) {
            CopyMark mark = StandbyMarks.of(at.image(), topic.name());
            var rewind = new CopyMark.Rewind(
                    Math.max(CopyQueries.leaderEpoch(topic), mark.sourceEpoch()) + EPOCH_MARGIN,
                    CopyQueries.partitions(topic).stream()
                            .map(partition -> kept.getOrDefault(partition, 0L))
                            .toList(),
                    true);
            marks.add(new MetadataCommand.MarkChange(
                    topic.id(),
                    mark,
                    new CopyMark(CopyMark.Role.WRITABLE, mark.sourceId(), mark.sourceEpoch(), rewind)));
        }
        return GroupFollowing.resetReaders(
                at, () -> at.become(Optional.of(at.link.in(StandbyLink.Phase.PROMOTED)), marks, promotedRole(at)));
    }

    /** Aborts the transactions that the primary had left open, and removes what only a standby needs. */
    static Step finish(Situation at) {
        return Transactions.abortCopied(
                at,
                () -> new Step.ReadDefaults(
                        Step.Side.OWN,
                        defaults -> at.submit(
                                PinnedDefaults.releases(at.image(), at.config, defaults),
                                () -> new Step.DeleteSavedCut(() -> at.storeNewer(
                                        removals(at),
                                        () -> at.become(Optional.empty(), List.of(), promotedRole(at)))))));
    }

    /** A promotion that began while one of the clusters had no epochs has yet to raise the epoch. */
    private static PairRole promotedRole(Situation at) {
        return at.role.kind() == PairRole.Kind.STANDBY
                ? PairRules.primary(at.image(), at.link, at.role.epoch().next(at.ownId(), at.now.timeMs()))
                : at.role;
    }

    private static List<StateChange<?, ?>> removals(Situation at) {
        Set<StatePart<?, ?>> parts = Set.of(StateParts.INCOMPLETE_COPIES, StateParts.COPY_DELAYS, StateParts.COPY_GAPS);
        return at.newerState().entries().stream()
                .filter(entry -> parts.contains(entry.part()))
                .<StateChange<?, ?>>map(StateChange::removal)
                .toList();
    }
}
