package io.millrace.metadata.standby;

import java.util.List;

/**
 * The progress of a standby in copying its primary. It outlasts the link, so that a former primary can continue from it. The component names
 * are fields of the response to DescribePrimary.
 *
 * @param count the primary's number of copies when its metadata was copied. 0 accepts any
 * @param state a digest of that metadata. 0 until it is first copied after {@code standby create}
 * @param digests of the names of the copied users, ACLs, quotas and settings. Only these are removed when the primary lacks them
 * @param completeMs a time at which this cluster had all records, or at which its first copy began. 0 if there is none
 */
public record CopyProgress(String primaryId, long count, long state, List<Long> digests, long completeMs) {
    public CopyProgress {
        digests = List.copyOf(digests);
    }

    /** Whether the metadata has not been copied since the link was created, or created again. */
    public boolean isNew() {
        return count == 0 || state == 0;
    }

    /** Whether a primary with this count has started from older disks, and so lacks something that was copied. */
    public boolean isAheadOf(long primaryCount) {
        return count > primaryCount;
    }

    public CopyProgress withMetadata(long newCount, long newState, List<Long> newDigests) {
        return new CopyProgress(primaryId, newCount, newState, newDigests, completeMs);
    }

    public CopyProgress completeAt(long timeMs) {
        return new CopyProgress(primaryId, count, state, digests, timeMs);
    }
}
