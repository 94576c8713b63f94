package io.millrace.remote.verify;

import io.millrace.remote.log.RemoteLogCheck.Depth;
import io.millrace.remote.upload.CopyQuota;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One check of the object store that an operator has asked for. It ends when nobody asks for its progress. Safe for any thread. */
public final class RequestedCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RequestedCheck.class);
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** After so many failures in a row the store counts as away. */
    private static final int FAILURES_MAX = 3;

    private final List<ReplicaObjects> replicas;
    private final CopyQuota quota;
    private final LongSupplier nanoTime;
    private final AtomicLong bytes = new AtomicLong();
    private volatile long askedNanos;
    private volatile boolean stopped;
    private int finished;
    private int faults;
    private int repaired;
    private String failure = "";

    /**
     * @param steps one for each partition, and one for the restore points
     * @param faults the segments, manifests and pages that were missing or damaged
     * @param repaired those of them that were written again
     * @param failure why something was not checked; empty if all was
     */
    public record Progress(int steps, int finishedSteps, long bytes, int faults, int repaired, String failure) {}

    RequestedCheck(List<ReplicaObjects> replicas, long bytesPerSecond, LongSupplier nanoTime) {
        this.replicas = replicas;
        this.quota = new CopyQuota(() -> bytesPerSecond, nanoTime);
        this.nanoTime = nanoTime;
        this.askedNanos = nanoTime.getAsLong();
    }

    synchronized Progress progress() {
        askedNanos = nanoTime.getAsLong();
        return new Progress(replicas.size() + 1, finished, bytes.get(), faults, repaired, failure);
    }

    synchronized boolean isFinished() {
        return finished > replicas.size();
    }

    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped || nanoTime.getAsLong() - askedNanos > IDLE_NANOS_MAX;
    }

    /** Blocks. */
    void run(Depth depth, Optional<PointObjects> points) {
        try {
            checkReplicas(depth);
            if (points.isPresent()) {
                points.get().check(depth == Depth.RECORDS, this::throttled);
            }
        } catch (IOException e) {
            failed(String.valueOf(e.getMessage()));
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("The check of the object store has failed", e);
            failed(e.toString());
        }
        synchronized (this) {
            finished = replicas.size() + 1;
        }
    }

    private void checkReplicas(Depth depth) throws IOException {
        int failuresInRow = 0;
        for (ReplicaObjects replica : replicas) {
            if (isStopped() || failuresInRow == FAILURES_MAX) {
                throw new IOException("The check was stopped");
            }
            try {
                add(replica.check(depth, this::throttled));
                failuresInRow = 0;
            } catch (IOException | KafkaException e) {
                failuresInRow++;
                failed("Cannot check " + replica.id().topicPartition() + ": " + e.getMessage());
            }
        }
    }

    private synchronized void add(ReplicaObjects.Result result) {
        finished++;
        faults += result.faults();
        repaired += result.repaired();
    }

    private synchronized void failed(String cause) {
        failure = failure.isEmpty() ? cause : failure;
    }

    private InputStream throttled(InputStream download) {
        return new FilterInputStream(quota.limit(download, this::isStopped)) {
            @Override
            public int read(byte[] buffer, int from, int length) throws IOException {
                int count = in.read(buffer, from, length);
                bytes.addAndGet(Math.max(0, count));
                return count;
            }
        };
    }
}
