package io.millrace.standby.director;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.metadata.standby.CopyMark;
import java.util.List;
import java.util.stream.IntStream;

/** The next step for a topic of this cluster that has the name of one of the primary's, and is no copy yet. Pure. */
sealed interface TopicStep {
    /** The topic gets this mark. */
    record Mark(CopyMark mark) implements TopicStep {}

    /** @param reason a sentence with the next step */
    record Conflict(String reason) implements TopicStep {}

    /** @param ends those of its partitions. They are final only if it is read-only */
    record Local(String id, CopyMark mark, int leaderEpoch, boolean isCompacted, List<Long> ends) {}

    /**
     * A topic is held first, so that it gets no record between the check and the copy.
     *
     * @param mayTruncate whether the operator has asked for a rewind
     */
    static TopicStep of(Local local, DescribePrimaryCall.Source source, boolean mayTruncate) {
        boolean isFormerPrimary = source.promotedFrom().equals(local.id());
        List<Long> shared = IntStream.range(0, local.ends().size())
                .mapToObj(index -> source.sharedEnd(local.id(), index))
                .toList();
        long surplus = IntStream.range(0, shared.size())
                .mapToLong(index -> Math.max(0, local.ends().get(index) - shared.get(index)))
                .sum();
        if (surplus > 0 && !isFormerPrimary) {
            return local.mark().isReadOnly()
                    ? new Mark(local.mark().as(CopyMark.Role.WRITABLE))
                    : new Conflict(
                            "This cluster has a topic of this name with records of its own. Delete it here, or leave it out with --exclude.");
        }
        if (surplus > 0 && !mayTruncate) {
            return new Conflict("Records here that the primary lacks: " + surplus
                    + ". To put them aside and copy the topic, run 'millrace standby create' again with --rewind.");
        }
        if (local.ends().size() > source.partitions()) {
            return new Conflict(
                    "It has more partitions here than in the primary. Add them there, or delete the topic here.");
        }
        if (!local.mark().isReadOnly()) {
            return new Mark(local.mark().as(CopyMark.Role.HELD));
        }
        // Compaction may have removed earlier values in favour of the records that are truncated.
        List<Long> offsets = IntStream.range(0, shared.size())
                .mapToObj(index -> local.isCompacted() && local.ends().get(index) > shared.get(index)
                        ? 0L
                        : Math.min(local.ends().get(index), shared.get(index)))
                .toList();
        // The margin covers the elections until the mark is applied.
        var rewind = new CopyMark.Rewind(local.leaderEpoch() + 100, offsets, false);
        return new Mark(new CopyMark(CopyMark.Role.COPY, source.id(), source.leaderEpoch(), rewind));
    }
}
