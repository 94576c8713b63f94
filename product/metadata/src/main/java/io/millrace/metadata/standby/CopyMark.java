package io.millrace.metadata.standby;

import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.OptionalLong;

/**
 * The part of a topic in a {@link StandbyLink}. With each change, all its replicas restart in a new leader epoch, so no append that began before
 * is acknowledged. The component names are stored.
 *
 * @param sourceId the id of the topic that this one copies, or has copied before its promotion. Empty for neither
 * @param sourceEpoch the highest leader epoch of that topic when the copy began
 */
public record CopyMark(Role role, String sourceId, int sourceEpoch, Rewind rewind) {
    public static final CopyMark NONE = new CopyMark(Role.WRITABLE, "", 0, Rewind.NONE);

    public enum Role {
        WRITABLE,

        /** It is to become a copy. It takes no records, but its transactions can end. */
        HELD,
        COPY,

        /** A copy that gets no records: it is about to be promoted, or has just been rewound. */
        STOPPED
    }

    /**
     * The last truncation of all replicas. Each applies it before it uses its log, also if it returns years later.
     *
     * @param leaderEpoch the first one after it
     * @param offsets the new end of each partition
     * @param isPromotion whether clients may have leader epochs of another cluster
     */
    public record Rewind(int leaderEpoch, List<Long> offsets, boolean isPromotion) {
        public static final Rewind NONE = new Rewind(0, List.of(), false);

        /** Returns the offset at which the records of a leader epoch end, if that epoch is from before the truncation. */
        public OptionalLong endOf(int partition, int epoch) {
            return epoch < leaderEpoch && partition < offsets.size()
                    ? OptionalLong.of(offsets.get(partition))
                    : OptionalLong.empty();
        }
    }

    public static CopyMark parse(String json) {
        return RecordJson.read(CopyMark.class, json);
    }

    public CopyMark as(Role next) {
        return new CopyMark(next, sourceId, sourceEpoch, rewind);
    }

    public boolean isReadOnly() {
        return role != Role.WRITABLE;
    }

    /**
     * Whether the log takes a transaction marker from a coordinator of this cluster. A held log takes only those that end its records, so it stops
     * growing even if producers go on aborting the transactions that it has refused.
     */
    public boolean takesMarker(boolean isTransactionOpen) {
        return role == Role.WRITABLE || (role == Role.HELD && isTransactionOpen);
    }

    /** Whether the log has only records of the primary. */
    public boolean isCopy() {
        return role == Role.COPY || role == Role.STOPPED;
    }
}
