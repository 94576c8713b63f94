package io.millrace.restore;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.log.SegmentIndex;
import io.millrace.remote.restore.ObjectRange;
import io.millrace.remote.restore.PackWriter;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.ObjectStore;
import io.millrace.remote.upload.CopyQuota;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/** Carries out the steps of restore points on this broker, for one point at a time. Safe for any thread; no method blocks. */
public final class PointParticipant implements AutoCloseable {
    private static final int THREADS_MAX = 8;
    private static final long UPLOAD_RESPONSE_MS = 2_000;

    private final PointSources sources;
    private final ObjectStore store;
    private final CopyQuota quota;
    private final ExecutorService threads = new BlockingPool("restore-point-steps", THREADS_MAX);
    private final AtomicLong uploadedBytes = new AtomicLong();
    /** Guarded by this object, like {@link #upload}. */
    private @Nullable LocalPoint current;

    private @Nullable CompletableFuture<PointReport> upload;

    public PointParticipant(PointSources sources, ObjectStore store, CopyQuota quota) {
        this.sources = sources;
        this.store = store;
        this.quota = quota;
    }

    /** Returns the size of the tails that this broker has uploaded since its start. */
    long uploadedBytes() {
        return uploadedBytes.get();
    }

    synchronized CompletableFuture<PointReport> handle(PointRequest request) {
        if (request.step() == PointRequest.Step.PREPARE && (current == null || current.number() < request.number())) {
            forget();
            current = new LocalPoint(sources, request, PointCoverage::hasRecords);
        }
        LocalPoint point = current;
        if (point == null || point.number() != request.number()) {
            return CompletableFuture.failedFuture(
                    new InvalidRequestException("The broker has restarted during restore point " + request.number()
                            + ", or a later point has begun"));
        }
        return request.step() == PointRequest.Step.UPLOAD
                ? awaitUpload(point)
                : CompletableFuture.supplyAsync(() -> point.run(request.step()), threads);
    }

    private CompletableFuture<PointReport> awaitUpload(LocalPoint point) {
        if (upload == null) {
            upload = CompletableFuture.supplyAsync(() -> upload(point), threads);
        }
        return upload.copy()
                .completeOnTimeout(PointReport.RUNNING, UPLOAD_RESPONSE_MS, TimeUnit.MILLISECONDS)
                .thenApply(report -> reported(point, report));
    }

    private synchronized PointReport reported(LocalPoint point, PointReport report) {
        if (report.done() && point.equals(current)) {
            forget();
        }
        return report;
    }

    private PointReport upload(LocalPoint point) {
        PackWriter packs = new PackWriter(
                store,
                new PointKeys(sources.metadata().image().clusterId()),
                point.number(),
                threads,
                bytes -> quota.limit(bytes, point::isCancelled));
        try {
            PointReport report = point.upload(packs, this::remoteChunks);
            uploadedBytes.addAndGet(packs.finish());
            return report;
        } catch (IOException e) {
            throw new KafkaStorageException(e.getMessage(), e);
        }
    }

    private List<TailChunk> remoteChunks(TopicIdPartition partition, long offset) throws IOException {
        Optional<RemoteLog> log = sources.metadata().image().remote().log(partition.topicId(), partition.partition());
        Optional<RemoteSegment> segment = log.isEmpty()
                        || offset < log.get().startOffset()
                        || offset >= log.get().endOffset()
                ? Optional.empty()
                : new RemoteLogReader(log.get(), ManifestPages.of(store)).segmentAt(offset);
        if (segment.isEmpty()) {
            return List.of();
        }
        return SegmentIndex.read(store, segment.get()).blocks().stream()
                .map(block -> new TailChunk(
                        block.baseOffset(),
                        block.endOffset(),
                        new ObjectRange(segment.get().dataKey(), block.position(), block.sizeInBytes(), block.crc())))
                .toList();
    }

    private void forget() {
        if (current != null) {
            current.cancel();
        }
        current = null;
        upload = null;
    }

    @Override
    public synchronized void close() {
        forget();
        threads.shutdown();
    }
}
