package io.millrace.api.report;

/**
 * The use of the object store by one broker. The component names are JSON fields. Texts are empty if there is nothing to report.
 *
 * @param url empty for a broker without tiered storage
 * @param checking whether the check of the store has not ended yet
 * @param problem the result of that check
 * @param remoteBytes of the partitions that the broker leads, as is the upload lag
 * @param readError the latest one of the last hour
 * @param lostObjects the first finding of the checks of objects
 * @param restorePointAgeMs -1 without a restore point
 * @param restorePointIntervalMs 0 if they are turned off
 * @param unknownHistory describes restore points that the metadata does not know, a second cluster with this id, or copied data directories
 * @param unsavedConnectors the first topic with connectors that restore points leave out only by default
 */
public record StoreRow(
        int broker,
        String url,
        boolean checking,
        String problem,
        long requests,
        long failedRequests,
        long remoteBytes,
        long uploadLagBytes,
        String uploadError,
        String readError,
        String lostObjects,
        long restorePointAgeMs,
        long restorePointIntervalMs,
        String restorePointError,
        String unknownHistory,
        String transportError,
        String unsavedConnectors) {
    /** The argument of a query that checks the store first. */
    public static final String CHECK = "check";

    public static StoreRow withoutStore(int broker) {
        return new StoreRow(broker, "", false, "", 0, 0, 0, 0, "", "", "", -1, 0, "", "", "", "");
    }
}
