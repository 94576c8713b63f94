package io.millrace.remote.log;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the segments outside a remote log that may have the only copy of their records. The name of an upload does not show whether it was
 * never committed, or was committed in metadata that the cluster has lost. For one listing on one thread. Blocks.
 */
public final class OrphanSegments {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanSegments.class);

    private final ObjectStore store;
    private final RemoteLog log;
    private final RemoteLogReader reader;
    private String keptStem = "";

    public OrphanSegments(ObjectStore store, RemoteLog log, ManifestPages pages) {
        this.store = store;
        this.log = log;
        this.reader = new RemoteLogReader(log, pages);
    }

    /**
     * Whether an object that the log does not refer to has to stay. Call it in the order of the keys: the index comes first, and decides for all
     * objects with its stem. An upload without an index was interrupted before its commit.
     */
    public boolean keeps(String key, long endOffset) throws IOException {
        String stem = key.substring(0, key.lastIndexOf('.'));
        if (key.endsWith(ObjectNames.INDEX)
                && endOffset > log.startOffset()
                && (endOffset > log.endOffset() || hasOwnRecords(stem, endOffset))) {
            keptStem = stem;
        }
        return stem.equals(keptStem);
    }

    /** Compares the last batches, since two histories can have the same leader epochs. */
    private boolean hasOwnRecords(String stem, long endOffset) throws IOException {
        RemoteSegment own = reader.segmentAt(endOffset - 1).orElseThrow();
        String reason;
        try {
            ByteBuffer last = batchAt(stem, endOffset, endOffset - 1);
            if (last.hasRemaining() && last.equals(batchAt(own.stem(), own.endOffset(), endOffset - 1))) {
                return false;
            }
            reason = "It has other records than the partition, from before a loss of metadata or an unclean election";
        } catch (DamagedObjectException | MissingObjectException e) {
            if (store.list(stem + ObjectNames.DATA, "").isEmpty()) {
                return false; // an interrupted deletion has left the index
            }
            reason = "It cannot be compared with the partition. " + e.getMessage();
        }
        LOG.warn(
                "The unused segment {} stays until you delete it, or retention passes offset {}. {}",
                stem + ObjectNames.DATA,
                endOffset,
                reason);
        return true;
    }

    private ByteBuffer batchAt(String stem, long endOffset, long offset) throws IOException {
        SegmentIndex index =
                RemoteLogCheck.readTwice(() -> SegmentIndex.read(store, stem + ObjectNames.INDEX, endOffset));
        ByteBuffer block = RemoteLogCheck.readTwice(() ->
                Blocks.download(store, stem + ObjectNames.DATA, index.blocks().get(index.blockAt(offset))));
        return Blocks.batchesOf(block, offset, offset + 1);
    }
}
