package io.millrace.standby.machine;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.standby.CopyMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The next step for a topic of this cluster that is held or has the name of one of the primary's, and is no copy yet. Pure. */
sealed interface TopicStep {
    /** The topic gets this role. */
    record Remark(CopyMark.Role role) implements TopicStep {}

    /**
     * The topic becomes a copy.
     *
     * @param isIncomplete whether it lacks records that the other topics of a former primary keep
     */
    record Copy(CopyMark mark, boolean isIncomplete) implements TopicStep {}

    /** @param reason a sentence with the next step */
    record Conflict(String reason) implements TopicStep {}

    /** Whether this cluster compacts the topic, and whether the primary does too. */
    enum Compaction {
        NONE,
        BOTH,
        /** As after a promotion that has undone a change of the cleanup policy. This cluster may lack records that the primary keeps. */
        ONLY_HERE
    }

    /**
     * @param ends those of its partitions. They are final only if it is read-only, and its producers are fenced
     * @param uploaded the ends of their records in the bucket
     * @param isSelected whether the link asks for it. For a topic with records only the patterns count, because the preview of a rewind knows no
     *     dead-letter topics
     * @param isFromOlderDisks whether this cluster has lost a state that the primary had copied. No comparison of last records proves its log equal
     */
    record Local(
            String id,
            CopyMark mark,
            int leaderEpoch,
            Compaction compaction,
            List<Long> ends,
            List<Long> uploaded,
            boolean isSelected,
            boolean isFromOlderDisks) {
        boolean sharesHistory(DescribePrimaryCall.Source source) {
            return source.promotedFrom().equals(id) || isPromotedFrom(mark, source);
        }

        /** Returns the offset up to which both have the same records. The later promotion counts, which has the higher leader epoch. */
        long sharedEnd(DescribePrimaryCall.Source source, int index) {
            return isPromotedFrom(mark, source) && mark.rewind().leaderEpoch() > source.leaderEpoch()
                    ? mark.rewind().endOf(index, -1).orElse(0)
                    : source.sharedEnd(id, index);
        }
    }

    private static boolean isPromotedFrom(CopyMark mark, DescribePrimaryCall.Source source) {
        return mark.rewind().isPromotion() && mark.sourceId().equals(source.id());
    }

    /**
     * A topic is held first, so that it gets no record between the check and the copy. A held one that the primary lacks becomes the copy of a
     * deleted topic. A held topic that the other cluster has copied stays in the link whatever the patterns say, as a running copy does.
     *
     * @param mayTruncate whether the operator has asked for a rewind
     */
    static TopicStep of(Local local, Optional<DescribePrimaryCall.Source> ofPrimary, boolean mayTruncate) {
        DescribePrimaryCall.Source source = ofPrimary.orElse(
                new DescribePrimaryCall.Source(local.id(), local.ends().size(), 0, "", List.of()));
        long surplus = IntStream.range(0, local.ends().size())
                .mapToLong(index -> Math.max(0, local.ends().get(index) - local.sharedEnd(source, index)))
                .sum();
        TopicStep step = rewind(local, source, surplus, mayTruncate);
        if (local.mark().isReadOnly()) {
            return local.isSelected() || local.sharesHistory(source) ? step : new Remark(CopyMark.Role.WRITABLE);
        }
        if ((local.isSelected() && local.sharesHistory(source)) || (surplus == 0 && step instanceof Copy)) {
            return new Remark(CopyMark.Role.HELD);
        }
        return surplus == 0
                ? step
                : new Conflict(
                        "This cluster has a topic of this name with records of its own. Leave it out with --exclude."
                                + " Or delete it here, and then keep its records with 'millrace topic undelete TOPIC --as NAME'.");
    }

    private static TopicStep rewind(Local local, DescribePrimaryCall.Source source, long surplus, boolean mayTruncate) {
        boolean hasRecords = local.ends().stream().anyMatch(end -> end > 0);
        if (local.isFromOlderDisks() && hasRecords) {
            return new Conflict("This cluster has started from older disks, so its records can differ at any offset."
                    + StatusReport.ADVICE_FOR_STOPS);
        }
        if (surplus > 0 && !mayTruncate) {
            return new Conflict("Offsets here that the primary lacks: " + surplus
                    + ". To put them aside and copy the topic, run 'millrace standby create --from HOST:PORT' again with "
                    + StandbyStatus.REWIND_OPTION + '.');
        }
        boolean mayLackRecords = local.compaction() == Compaction.ONLY_HERE && hasRecords;
        if (mayLackRecords && !mayTruncate) {
            return new Conflict("This cluster has compacted it, and the primary does not."
                    + " To copy it from its start, run 'millrace standby create --from HOST:PORT' again with "
                    + StandbyStatus.REWIND_OPTION + '.');
        }
        if (local.ends().size() > source.partitions()) {
            return new Conflict("It has more partitions here than in the primary. Add them there"
                    + (hasRecords
                            ? ". Until then it keeps its records, also those that the primary lacks."
                            : ", or delete the topic here."));
        }
        List<Long> offsets = new ArrayList<>();
        boolean isIncomplete = false;
        for (int index = 0; index < local.ends().size(); index++) {
            long end = local.ends().get(index);
            long shared = local.sharedEnd(source, index);
            // Compaction may have removed earlier values in favour of the records that are truncated.
            long offset = mayLackRecords || (local.compaction() == Compaction.BOTH && end > shared)
                    ? 0
                    : Math.min(end, shared);
            if (local.uploaded().get(index) > offset) {
                return new Conflict("Partition " + index + " cannot be truncated to offset " + offset
                        + ", because later records are in the bucket. Only this cluster has them. To keep them and copy the topic again, delete"
                        + " it here, and then run 'millrace topic undelete TOPIC --as NAME'.");
            }
            offsets.add(offset);
            isIncomplete |= offset < shared;
        }
        // The margin covers the elections until the mark is applied.
        var rewind = new CopyMark.Rewind(local.leaderEpoch() + 100, offsets, false);
        return new Copy(new CopyMark(CopyMark.Role.COPY, source.id(), source.leaderEpoch(), rewind), isIncomplete);
    }
}
