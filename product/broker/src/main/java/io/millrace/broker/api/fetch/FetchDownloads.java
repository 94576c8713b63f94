package io.millrace.broker.api.fetch;

import io.millrace.remote.read.PendingDownload;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the partitions of one fetch that are read from tiered storage, and wakes the fetch when a download ends. Owned by the connection's
 * event loop.
 */
final class FetchDownloads {
    private final Runnable wake;
    private List<PendingDownload> pending = List.of();
    private long bytesLeft;
    private boolean hasRecords;
    private boolean mayWait;

    FetchDownloads(FetchWait wait) {
        this.wake = wait::wake;
    }

    /** Starts a pass over the partitions. */
    void begin(int responseBytesMax, boolean fetchMayWait) {
        mayWait = fetchMayWait;
        stopListening();
        pending = List.of();
        bytesLeft = Math.max(1, responseBytesMax);
        hasRecords = false;
    }

    /**
     * A fetch downloads for as many partitions as fit into one response. The blocks of others would be evicted before their turn. A broker
     * that does not wait only asks for what is there.
     */
    boolean mayStart(FetchedPartition requested) {
        return bytesLeft > 0 && (mayWait || !requested.hasStrictLimit());
    }

    /** @param bytes the room that the records will take in a response */
    void add(PendingDownload download, int bytes) {
        if (pending.isEmpty()) {
            pending = new ArrayList<>();
        }
        pending.add(download);
        bytesLeft -= bytes;
    }

    boolean isPending() {
        return !pending.isEmpty();
    }

    void foundRecords() {
        hasRecords = true;
    }

    /** Whether the response has remote records. More follow them already, so it is of no use to wait for new ones. */
    boolean hasRecords() {
        return hasRecords;
    }

    void listen() {
        pending.forEach(download -> download.addListener(wake));
    }

    void stopListening() {
        pending.forEach(download -> download.removeListener(wake));
    }
}
