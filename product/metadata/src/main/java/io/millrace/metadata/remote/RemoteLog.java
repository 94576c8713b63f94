package io.millrace.metadata.remote;

/**
 * Points to the records of a partition in the object store: a range of offsets without gaps or overlaps. Its size does not depend on
 * the number of segments.
 *
 * @param manifest key of the manifest, relative to the URL of the store. Empty if {@link #isEmpty}
 * @param startOffset the first offset that is not deleted. It may lie within the oldest segment
 * @param endOffset the offset behind the last uploaded record
 * @param lastLeaderEpoch leader epoch of the record before {@code endOffset}
 * @param sizeInBytes the batches of all segments that end behind {@code startOffset}
 * @param inheritedBytes the part of the size in the folders of other clusters, from which this one was restored
 * @param maxTimestampMs no record has a larger timestamp. Deleted records may count
 * @param oldest the first segment, so that retention needs the store only when there is something to delete
 */
public record RemoteLog(
        String manifest,
        long startOffset,
        long endOffset,
        int lastLeaderEpoch,
        long sizeInBytes,
        long inheritedBytes,
        long segmentCount,
        long maxTimestampMs,
        OldestSegment oldest) {
    /** A log before its first upload. */
    public static final RemoteLog NONE = new RemoteLog("", 0, 0, -1, 0, 0, 0, -1, new OldestSegment(0, 0, -1));

    /** This log after the deletion of all its records. */
    public RemoteLog emptied() {
        return new RemoteLog("", endOffset, endOffset, lastLeaderEpoch, 0, 0, 0, -1, NONE.oldest);
    }

    /** Whether all uploaded records are deleted. Start and end are then the same, and there is no manifest. */
    public boolean isEmpty() {
        return segmentCount == 0;
    }

    /** Whether the manifest lies outside the folder of the partition, where another cluster deletes it after its next upload. */
    public boolean hasInheritedManifest(String folder) {
        return !isEmpty() && !manifest.startsWith(folder);
    }

    public RemoteLog withManifest(String key) {
        return new RemoteLog(
                key,
                startOffset,
                endOffset,
                lastLeaderEpoch,
                sizeInBytes,
                inheritedBytes,
                segmentCount,
                maxTimestampMs,
                oldest);
    }

    /** The same log in a cluster that owns none of its objects. */
    public RemoteLog inherited() {
        return new RemoteLog(
                manifest,
                startOffset,
                endOffset,
                lastLeaderEpoch,
                sizeInBytes,
                sizeInBytes,
                segmentCount,
                maxTimestampMs,
                oldest);
    }

    /** @param retentionTimestampMs the time from which {@code retention.ms} counts */
    public record OldestSegment(long endOffset, long sizeInBytes, long retentionTimestampMs) {}
}
