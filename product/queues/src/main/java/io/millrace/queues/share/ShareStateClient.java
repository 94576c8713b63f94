package io.millrace.queues.share;

import io.millrace.coordinator.ShardRuntime;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.WakeTimer;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.queues.state.ShareCoordinator;
import io.millrace.system.Backoff;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends requests to the share coordinator, which may be this broker or another one, and repeats them while it is not
 * available. Safe for any thread.
 *
 * @param local the share coordinator on this broker
 * @param createTopic creates {@code __share_group_state} in the background
 */
public record ShareStateClient(
        int brokerId,
        Supplier<ClusterImage> image,
        ShareCoordinator local,
        BrokerRequests brokers,
        Supplier<Timestamps> clock,
        WakeTimer timer,
        Runnable createTopic)
        implements ShareStateStore {
    private static final long TIMEOUT_MS = 30_000;
    private static final Backoff BACKOFF = new Backoff(10, 500);

    @Override
    public CompletableFuture<ShareStateResult> submit(ShareStateRequest request) {
        CompletableFuture<ShareStateResult> result = new CompletableFuture<>();
        attempt(request, result, 0, clock.get().steadyMs() + TIMEOUT_MS);
        return result;
    }

    private void attempt(
            ShareStateRequest request, CompletableFuture<ShareStateResult> result, int attempts, long deadlineMs) {
        var _ = send(request)
                .exceptionally(_ -> ShareStateResult.failed(Errors.NETWORK_EXCEPTION))
                .thenAccept(outcome -> {
                    if (!isTemporary(outcome.error()) || clock.get().steadyMs() >= deadlineMs) {
                        result.complete(outcome);
                        return;
                    }
                    long delayMs = BACKOFF.delayMs(attempts);
                    var _ = timer.schedule(delayMs, () -> attempt(request, result, attempts + 1, deadlineMs));
                });
    }

    private static boolean isTemporary(Errors error) {
        return switch (error) {
            case NETWORK_EXCEPTION, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> true;
            default -> false;
        };
    }

    private CompletableFuture<ShareStateResult> send(ShareStateRequest request) {
        TopicImage topic = image.get().topics().get(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
        if (topic == null) {
            createTopic.run();
            return CompletableFuture.completedFuture(ShareStateResult.failed(Errors.COORDINATOR_NOT_AVAILABLE));
        }
        int shard = ShardRuntime.shardOf(
                request.partition().coordinatorKey(), topic.partitions().size());
        int leader = topic.partitions().get(shard).leader();
        if (leader == brokerId) {
            return local.submit(request);
        }
        return leader < 0
                ? CompletableFuture.completedFuture(ShareStateResult.failed(Errors.COORDINATOR_NOT_AVAILABLE))
                : ShareStateMessages.send(brokers, leader, request);
    }
}
