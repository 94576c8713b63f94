package io.millrace.remote.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand.CommitRemoteLogs;
import io.millrace.metadata.MetadataCommand.RecordRemoteSweeps;
import io.millrace.metadata.MetadataCommand.RemoteLogChange;
import io.millrace.metadata.MetadataCommand.RemoteSweep;
import io.millrace.metadata.MetadataLog;
import io.millrace.remote.RemoteSettings;
import io.millrace.remote.history.FolderOwnership;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.system.CheckSchedule;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The queues, limits and counters that the partitions of a broker share. Used on the loop, unless a member says otherwise. */
final class UploadServices {
    private static final Logger LOG = LoggerFactory.getLogger(UploadServices.class);

    private static final int LOCAL_TASKS_MAX = 2;
    private static final int SWEEPS_MAX = 2;

    final UploadEnvironment environment;
    final CopyQuota quota;
    final StoreProbes uploadProbes;
    final StoreProbes deleteProbes;
    final FailureLog uploadFailures;
    final FailureLog deleteFailures;
    final AtomicLong uploadedBytes = new AtomicLong();
    final AtomicLong uploadedSegments = new AtomicLong();
    final AtomicLong deletedObjects = new AtomicLong();

    /** The partitions with a segment that is not due for its upload yet, or with objects to delete. */
    final CheckSchedule<TopicIdPartition> waiting = new CheckSchedule<>();

    /** Has the tasks that need only the disk, so that they never wait for the store. */
    final TaskQueue local;

    final TaskQueue segments;
    final TaskQueue manifests;
    final TaskQueue sweeps;

    private final Batcher<RemoteLogChange, Errors> commits;
    private final Batcher<RemoteSweep, CommandResult> finishedSweeps;
    private final Batcher<Boolean, ClusterImage> latestImages;

    /** The last image that the replicas of this broker have applied. */
    ClusterImage image = ClusterImage.EMPTY;

    /** Tests whether no restore point refers to a discarded folder. Safe for any thread. */
    volatile Predicate<String> isReleased = _ -> false;

    /** Empty in simulations, whose clusters have no copies. */
    volatile Optional<FolderOwnership> ownership = Optional.empty();

    /** Safe for any thread. */
    volatile RetentionHold hold = RetentionHold.NONE;

    private volatile boolean closed;

    UploadServices(UploadEnvironment environment) {
        this.environment = environment;
        quota = environment.quota();
        uploadProbes = new StoreProbes(environment);
        deleteProbes = new StoreProbes(environment);
        uploadFailures = new FailureLog(environment, "upload");
        deleteFailures = new FailureLog(environment, "delete the unused objects in");
        local = new TaskQueue(this::execute, environment.blocking(), () -> LOCAL_TASKS_MAX);
        segments = new TaskQueue(this::execute, environment.blocking(), this::copierThreads);
        manifests = new TaskQueue(this::execute, environment.blocking(), this::copierThreads);
        sweeps = new TaskQueue(this::execute, environment.blocking(), () -> SWEEPS_MAX);
        MetadataLog metadata = environment.metadata();
        commits = new Batcher<>(
                this::execute,
                changes -> metadata.submit(new CommitRemoteLogs(environment.brokerId(), changes))
                        .thenApply(applied -> errors(applied.result(), changes.size())));
        finishedSweeps = new Batcher<>(
                this::execute,
                all -> metadata.submit(new RecordRemoteSweeps(all))
                        .thenApply(applied -> Collections.nCopies(all.size(), applied.result())));
        latestImages = new Batcher<>(
                this::execute, all -> metadata.latest().thenApply(latest -> Collections.nCopies(all.size(), latest)));
    }

    private static List<Errors> errors(CommandResult result, int count) {
        return switch (result) {
            case CommandResult.PartitionResults partitions ->
                partitions.results().stream()
                        .map(CommandResult.PartitionResult::error)
                        .toList();
            case CommandResult.Refused refused -> Collections.nCopies(count, refused.error());
            default -> throw new IllegalStateException("Unexpected result of a commit: " + result);
        };
    }

    /** Safe for any thread. */
    RemoteSettings settings() {
        return environment.settings().get();
    }

    private int copierThreads() {
        return settings().copierThreads();
    }

    long nanoTime() {
        return environment.nanoTime().getAsLong();
    }

    /** Runs a task on the loop. Safe for any thread. */
    void execute(Runnable task) {
        environment.loop().execute(() -> run(task));
    }

    /** Runs a task on the loop later. Safe for any thread. */
    void schedule(long delayMs, Runnable task) {
        environment.loop().schedule(delayMs, () -> run(task));
    }

    private void run(Runnable task) {
        try {
            if (!closed) {
                task.run();
            }
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.error("A task of tiered storage has failed", e);
            }
        }
    }

    /** Fails if the result is unknown. */
    CompletableFuture<Errors> commit(RemoteLogChange change) {
        return commits.add(change);
    }

    CompletableFuture<CommandResult> recordSweep(RemoteSweep sweep) {
        return finishedSweeps.add(sweep);
    }

    /** Completes with an image that has all changes from before the call. */
    CompletableFuture<ClusterImage> latestImage() {
        return latestImages.add(true);
    }

    /** Safe for any thread. */
    boolean isClosed() {
        return closed;
    }

    /** Safe for any thread. */
    void close() {
        closed = true;
    }
}
