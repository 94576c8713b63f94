package io.millrace.api.report;

/**
 * One partition of a tiered topic, as its leader sees it. The component names are JSON fields. Unknown values are -1.
 *
 * @param localBytes size of the leader's log on its disk
 * @param remoteEndOffset the offset behind the last uploaded record; -1 before the first upload
 * @param inheritedBytes the part of the remote bytes in objects of the cluster from which this one was restored
 * @param uploadLagBytes size of the closed segments that are not uploaded
 * @param uploadError empty unless the last upload or deletion has failed
 * @param restorePointAgeMs age of the cluster's latest restore point
 */
public record TieredRow(
        String topic,
        int partition,
        long localStartOffset,
        long localBytes,
        long remoteEndOffset,
        long remoteBytes,
        long inheritedBytes,
        long remoteSegments,
        long uploadLagBytes,
        String uploadError,
        long restorePointAgeMs) {}
