package io.millrace.api.report;

/**
 * A log that a broker keeps, and the cluster metadata does not know. Its component names are JSON fields. The last three are -1 unless
 * the report was asked for one topic id, because the broker has to open the log for them.
 *
 * @param topic the name that the topic had; empty if that is not known
 * @param leaderEpoch of the last record
 * @param lastProducerId the highest id that the cluster has given to a producer of the log
 */
public record UnknownLogRow(
        String topic,
        String topicId,
        int partition,
        int broker,
        long sizeBytes,
        long endOffset,
        int leaderEpoch,
        long lastProducerId) {}
