package io.millrace.queues.state;

import io.millrace.coordinator.CoordinatorShardFactory;
import io.millrace.coordinator.EncodedRecord;
import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardRouter.ShardList;
import io.millrace.coordinator.ShardRuntime;
import io.millrace.coordinator.ShardedCoordinator;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the delivery state of the share-partitions whose shards this broker leads. Requests for others fail with
 * NOT_COORDINATOR. Safe for any thread.
 */
public final class ShareCoordinator extends ShardedCoordinator implements ShareStateStore {
    private final ShardRuntime<ShareStateCommand, ShareStateRecord> runtime;

    /** @param partitions number of partitions that {@code __share_group_state} has or will be created with */
    public ShareCoordinator(
            int partitions, ShardEnvironment environment, ShardLimits limits, Supplier<ClusterImage> image) {
        this.runtime = new ShardRuntime<>(partitions, new Factory(image), environment, limits);
    }

    private record Factory(Supplier<ClusterImage> image)
            implements CoordinatorShardFactory<ShareStateCommand, ShareStateRecord> {
        @Override
        public String name() {
            return "__share_group_state";
        }

        @Override
        public ShareCoordinatorShard create(int shard, UndoLog undo) {
            return new ShareCoordinatorShard(undo, image);
        }

        @Override
        public ShareStateCommand loadedCommand() {
            return new ShareStateCommand.DeleteUnknownTopics();
        }

        @Override
        public Optional<? extends EncodedRecord> encode(ShareStateRecord change) {
            return Optional.of(change.encode());
        }

        @Override
        public Optional<ShareStateRecord> decode(ByteBuffer key, @Nullable ByteBuffer value) {
            return ShareStateRecord.decode(key, value);
        }
    }

    @Override
    public CompletableFuture<ShareStateResult> submit(ShareStateRequest request) {
        return runtime.submit(
                runtime.shardOf(request.partition().coordinatorKey()),
                ShareStateResult::failed,
                replyHandle -> new ShareStateCommand.Serve(request, replyHandle));
    }

    /** Lists the partitions of a shard with jobs that retention has to spare, also those of deleted topics that can be restored. */
    public CompletableFuture<ShardList<FirstUnfinishedJob>> unfinishedJobs(int shard) {
        return runtime.submit(shard, error -> new ShardList<>(error, List.of()), ShareStateCommand.ListUnfinished::new);
    }

    /** Deletes the state of topics that are deleted for good. */
    public void onTopicsDeleted() {
        runtime.executeOnAll(new ShareStateCommand.DeleteUnknownTopics());
    }

    @Override
    protected ShardRuntime<?, ?> runtime() {
        return runtime;
    }
}
