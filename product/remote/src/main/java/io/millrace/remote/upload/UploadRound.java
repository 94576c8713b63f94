package io.millrace.remote.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.RemoteLogChange;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.log.InvalidBatchException;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteLogWriter;
import io.millrace.remote.log.RemoteLogWriter.NewSegment;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Makes and commits the next pointer of a partition: removes deleted and expired segments, uploads new ones in parallel, and writes a
 * manifest. If an upload fails, the segments before it are committed. Single use, on the loop.
 *
 * <p>A round deletes only objects that it never submits. What it has submitted is left to the {@link Sweeper}, whatever the result.
 */
final class UploadRound {
    /** Bounds the pages that one round reads for retention. */
    private static final int EXPIRED_SEGMENTS_MAX = 4_096;

    private static final long COMMIT_RETRY_MS = 1_000;

    private final UploadServices services;
    private final LedPartition partition;
    private final long baseVersion;
    private final PartitionLog log;
    private final UploadPlan plan;
    private final List<LocalSegment> segments;
    private final BooleanSupplier isStopped;
    private final ManifestPages pages;
    private final RemoteLogWriter writer;
    private final List<CompletableFuture<Optional<RemoteSegment>>> uploads = new ArrayList<>();
    private final List<RemoteSegment> uploaded = new ArrayList<>();
    private final CompletableFuture<Void> uploadsEnded = new CompletableFuture<>();
    private int runningUploads;
    private @Nullable Throwable failure;

    /** @param baseVersion of the plan's pointer */
    UploadRound(
            UploadServices services,
            LedPartition partition,
            long baseVersion,
            PartitionLog log,
            UploadPlan plan,
            List<LocalSegment> segments,
            BooleanSupplier isStopped) {
        this.services = services;
        this.partition = partition;
        this.baseVersion = baseVersion;
        this.log = log;
        this.plan = plan;
        this.segments = segments;
        this.isStopped = isStopped;
        UploadEnvironment environment = services.environment;
        pages = ManifestPages.of(environment.store());
        writer = new RemoteLogWriter(
                environment.store(),
                new ObjectNames(
                        partition.folder(), baseVersion, environment.random().getAsLong()));
    }

    /** @param failure of a step, which may not have prevented a commit */
    record Outcome(boolean isCommitted, @Nullable Throwable failure) {}

    /** Never fails. */
    CompletableFuture<Outcome> run() {
        return services.manifests
                .submit(this::shrink)
                .thenCompose(shrunk -> segments.isEmpty() && !shrunk.hasInheritedManifest(partition.folder())
                        ? CompletableFuture.completedFuture(shrunk)
                        : extend(shrunk))
                .thenCompose(next -> next.equals(plan.remote())
                        ? CompletableFuture.completedFuture(false)
                        : commit(new RemoteLogChange(
                                partition.id().topicId(),
                                partition.id().partition(),
                                partition.leaderEpoch(),
                                baseVersion,
                                next)))
                .handle((isCommitted, thrown) ->
                        thrown == null ? new Outcome(isCommitted, failure) : new Outcome(false, thrown));
    }

    /** Blocks. */
    private RemoteLog shrink() throws IOException {
        if (isStopped.getAsBoolean()) {
            return plan.remote();
        }
        RemoteLog remote = new RemoteLogReader(plan.remote(), pages).startingAt(plan.deletedOffset());
        if (plan.hasExpired(remote)) {
            RemoteLogReader reader = new RemoteLogReader(remote, pages);
            RetentionCheck retention = plan.retentionFrom(remote);
            int[] seen = {0};
            remote = reader.startingAt(reader.firstMatching(
                            remote.startOffset(),
                            segment -> seen[0]++ == EXPIRED_SEGMENTS_MAX
                                    || !retention.deletes(
                                            segment.sizeInBytes(), segment.retentionTimestampMs(), segment.endOffset()))
                    .map(RemoteSegment::baseOffset)
                    .orElse(remote.endOffset()));
        }
        if (!remote.isEmpty()) {
            // Without the manifest, uploads would be in vain.
            var _ = pages.read(remote.manifest());
        }
        return remote;
    }

    /** A broker that has lost contact with the controller must not write: the sweep of the next leader may be over. */
    private CompletableFuture<RemoteLog> extend(RemoteLog shrunk) {
        return services.latestImage().thenCompose(latest -> {
            if (!isCurrent(latest) || isStopped.getAsBoolean()) {
                return CompletableFuture.completedFuture(plan.remote());
            }
            if (segments.isEmpty()) {
                return writeManifest(shrunk);
            }
            uploadNext();
            return uploadsEnded.thenCompose(_ -> writeManifest(shrunk));
        });
    }

    private boolean isCurrent(ClusterImage image) {
        return LedPartition.find(image, services.environment.brokerId(), partition.id())
                        .equals(Optional.of(partition))
                && partition.remote(image).versionOf(partition.id().partition()) == baseVersion;
    }

    /** Only one segment of a round waits in the queue, so that the partitions take turns. */
    private void uploadNext() {
        int index = uploads.size();
        if (index == segments.size() || failure != null) {
            return;
        }
        long fromOffset = index == 0
                ? Math.max(plan.remote().endOffset(), plan.logStartOffset())
                : segments.get(index - 1).endOffset();
        CompletableFuture<Optional<RemoteSegment>> result = new CompletableFuture<>();
        uploads.add(result);
        runningUploads++;
        var _ = services.segments
                .submit(
                        this::uploadNext,
                        () -> upload(fromOffset, segments.get(index).endOffset()))
                .whenComplete((segment, thrown) -> {
                    failure = failure == null ? thrown : failure;
                    result.complete(thrown == null ? segment : Optional.empty());
                    if (--runningUploads == 0) {
                        uploadsEnded.complete(null);
                    }
                });
    }

    /** Blocks. Returns empty if the records were deleted or truncated meanwhile. */
    private Optional<RemoteSegment> upload(long fromOffset, long endOffset) throws IOException {
        Optional<SealedRange> found;
        try {
            found = isStopped.getAsBoolean() ? Optional.empty() : log.sealedRange(fromOffset, endOffset);
        } catch (OffsetOutOfRangeException deleted) {
            return Optional.empty();
        }
        if (found.isEmpty()) {
            return Optional.empty();
        }
        SealedRange range = found.get();
        try {
            return Optional.of(writer.write(
                    new NewSegment(
                            fromOffset,
                            range.endOffset(),
                            range.batches().sizeInBytes(),
                            () -> new UploadStream(range.stream().open(), services.quota, isStopped),
                            range.aborted(),
                            range.snapshot()),
                    services.environment.clock().millis()));
        } catch (InvalidBatchException e) {
            var _ = log.suspect(e.offset(), range.endOffset() - 1);
            throw e;
        } finally {
            range.batches().release();
        }
    }

    private CompletableFuture<RemoteLog> writeManifest(RemoteLog shrunk) {
        for (CompletableFuture<Optional<RemoteSegment>> upload : uploads) {
            Optional<RemoteSegment> segment = upload.join()
                    .filter(next -> uploaded.isEmpty() || uploaded.getLast().endOffset() == next.baseOffset());
            if (segment.isEmpty()) {
                break;
            }
            uploaded.add(segment.get());
        }
        return services.manifests
                .submit(() -> isStopped.getAsBoolean() ? shrunk : nextLog(shrunk))
                .exceptionally(thrown -> {
                    failure = failure == null ? thrown : failure;
                    return shrunk;
                })
                .thenCompose(next -> discardUnused().thenApply(_ -> next));
    }

    /** Blocks. */
    private RemoteLog nextLog(RemoteLog shrunk) throws IOException {
        return uploaded.isEmpty() ? writer.withOwnManifest(shrunk, pages) : writer.append(shrunk, uploaded, pages);
    }

    /** If that fails too, the sweep after the next commit deletes the objects. */
    private CompletableFuture<?> discardUnused() {
        List<String> unused = writer.unusedKeys();
        if (unused.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return services.manifests
                .submit(() -> {
                    services.environment.store().delete(unused);
                    return true;
                })
                .exceptionally(thrown -> {
                    failure = failure == null ? thrown : failure;
                    return false;
                });
    }

    /** Repeats a commit whose result is unknown. If it was applied, the repetition is refused. */
    private CompletableFuture<Boolean> commit(RemoteLogChange change) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        submit(change, result);
        return result;
    }

    private void submit(RemoteLogChange change, CompletableFuture<Boolean> result) {
        var _ = services.commit(change).whenComplete((error, thrown) -> {
            if (thrown != null && !isStopped.getAsBoolean()) {
                var _ = services.uploadFailures.add(partition.id().topicPartition(), thrown);
                services.schedule(COMMIT_RETRY_MS, () -> submit(change, result));
                return;
            }
            boolean isCommitted = error == Errors.NONE
                    || services.image
                            .remote()
                            .log(change.topicId(), change.partition())
                            .equals(Optional.of(change.log()));
            if (isCommitted && change.log().endOffset() > plan.remote().endOffset()) {
                services.uploadedSegments.addAndGet(uploaded.size());
                services.uploadedBytes.addAndGet(
                        uploaded.stream().mapToLong(RemoteSegment::sizeInBytes).sum());
            }
            result.complete(isCommitted);
        });
    }
}
