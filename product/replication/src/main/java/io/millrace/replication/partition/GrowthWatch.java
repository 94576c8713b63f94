package io.millrace.replication.partition;

import io.millrace.storage.LogPosition;
import java.util.concurrent.atomic.AtomicBoolean;

/** Waits once for more records in a partition, or for a change of its leader or log start offset. Safe for any thread. */
public final class GrowthWatch extends PartitionWatch {
    private final Partition partition;
    private final Runnable onGrowth;
    private final AtomicBoolean reported = new AtomicBoolean();

    /** @param onGrowth called once, by any thread, which may hold the partition's lock */
    public GrowthWatch(Partition partition, Runnable onGrowth) {
        this.partition = partition;
        this.onGrowth = onGrowth;
    }

    /** @param readLimit the end of what the caller has seen. Records behind it that came since are reported at once */
    public void startBehind(LogPosition readLimit, FetchIsolation isolation) {
        if (start(partition, isolation, Integer.MAX_VALUE).offset() > readLimit.offset()) {
            stop();
            report();
        }
    }

    @Override
    protected boolean changed(int addedBytes) {
        if (addedBytes > 0) {
            report();
        }
        return addedBytes == 0;
    }

    private void report() {
        if (reported.compareAndSet(false, true)) {
            onGrowth.run();
        }
    }
}
