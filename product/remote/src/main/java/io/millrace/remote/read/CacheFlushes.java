package io.millrace.remote.read;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the files of the cache, one at a time. Otherwise the kernel writes hundreds of megabytes back at once, and the flushes of
 * producers on the same disk wait for that. No reader waits for a flush. Safe for any thread.
 */
final class CacheFlushes {
    private static final Logger LOG = LoggerFactory.getLogger(CacheFlushes.class);

    /** If the disk cannot keep up, the oldest files are left out. They are the first to be deleted. */
    private static final int WAITING_MAX = 1024;

    private final Executor executor;
    private final Queue<BlockFile> waiting = new ArrayDeque<>();
    private boolean running;

    CacheFlushes(Executor executor) {
        this.executor = executor;
    }

    synchronized void add(BlockFile block) {
        if (waiting.size() == WAITING_MAX) {
            waiting.remove();
        }
        waiting.add(block);
        if (!running) {
            running = true;
            executor.execute(this::flushAll);
        }
    }

    private synchronized @Nullable BlockFile next() {
        running = !waiting.isEmpty();
        return waiting.poll();
    }

    private void flushAll() {
        for (BlockFile block = next(); block != null; block = next()) {
            try {
                var _ = block.file().using(file -> {
                    file.force(false);
                    return true;
                });
            } catch (IOException e) {
                LOG.debug(
                        "Cannot flush {}, which may have left the cache",
                        block.file().path(),
                        e);
            }
        }
    }
}
