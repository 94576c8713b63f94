package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.work.ThreadWorkers;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closes a store that is at work. */
class StoreCloseTest {
    private static final int PAUSE_MS = 300;

    private final CountDownLatch reopening = new CountDownLatch(1);
    private final CountDownLatch unlocked = new CountDownLatch(1);
    private volatile boolean isOpening;
    private boolean unlockedTooEarly;

    /** A disk on which the opening of a truncated log takes long, unless the store has released its directory by then. */
    private Disk slowDisk() {
        Disk disk = new FileDisk();
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("list")
                            && Thread.currentThread().getName().equals("storage-blocking")
                            && String.valueOf(arguments[0]).endsWith("events-0")) {
                        isOpening = true;
                        reopening.countDown();
                        var _ = unlocked.await(PAUSE_MS, TimeUnit.MILLISECONDS);
                        isOpening = false;
                    }
                    try {
                        Object result = method.invoke(disk, arguments);
                        return method.getName().equals("lock") ? reported((AutoCloseable) result) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private AutoCloseable reported(AutoCloseable lock) {
        return () -> {
            unlockedTooEarly = isOpening;
            lock.close();
            unlocked.countDown();
        };
    }

    /**
     * If the store closed its files before the truncation has opened the log again, the disk would count as failed. If it released its
     * directory, another process could use the same files.
     */
    @Test
    void waitsForATruncation(@TempDir Path data) throws IOException, InterruptedException {
        List<Path> offline = new CopyOnWriteArrayList<>();
        CompletableFuture<LogPosition> truncation;
        try (DiskLogStore store = DiskLogStore.open(
                LogStoreConfig.of(data), slowDisk(), new ThreadWorkers("slow"), PreviousLogDirs.NONE)) {
            store.onOffline(offline::add);
            PartitionLog log =
                    store.open(TestStore.EVENTS, TestConfigs.segmentBytes(400)).join();
            for (int i = 0; i < 10; i++) {
                TestStore.append(log, Batches.batch(1, "v" + i + "x".repeat(100)));
            }
            truncation = log.truncate(5);
            assertThat(reopening.await(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(unlockedTooEarly).isFalse();
        assertThat(truncation).isDone();
        assertThat(offline).isEmpty();
        try (TestStore store = new TestStore(data)) {
            assertThat(store.log().end().offset()).isEqualTo(5);
        }
    }
}
