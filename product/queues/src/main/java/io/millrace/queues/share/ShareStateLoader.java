package io.millrace.queues.share;

import io.millrace.coordinator.group.share.HttpMembers;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the state of a share-partition for a new leader. If the group has never read the partition, stores where it
 * starts first, so that a restart does not change that.
 */
record ShareStateLoader(SharePartitionKey key, Partition partition, int leaderEpoch, ShareEnvironment environment) {
    /** Fails with the exception of a Kafka error. */
    CompletableFuture<ShareState> load() {
        return partition
                .log()
                .thenCompose(log -> read().thenComposeAsync(
                                result -> isInitialized(result) ? state(result) : initialize(log, result),
                                environment.blocking()));
    }

    private CompletableFuture<ShareState> initialize(PartitionLog log, ShareStateResult before) {
        return new AssignmentCheck(environment.brokers(), environment.image().get())
                .members(key)
                .thenComposeAsync(members -> initializeAssigned(log, before, members), environment.blocking());
    }

    private CompletableFuture<ShareStateResult> read() {
        return environment.states().submit(new ShareStateRequest.Read(key, leaderEpoch));
    }

    private static boolean isInitialized(ShareStateResult result) {
        boolean isUnknown = result.error() == Errors.INVALID_REQUEST;
        return !isUnknown && (result.error() != Errors.NONE || result.state().startOffset() != ShareState.NO_OFFSET);
    }

    private static CompletableFuture<ShareState> state(ShareStateResult result) {
        return result.error() == Errors.NONE
                ? CompletableFuture.completedFuture(result.state())
                : CompletableFuture.failedFuture(result.error().exception(result.message()));
    }

    private CompletableFuture<ShareState> initializeAssigned(
            PartitionLog log, ShareStateResult before, List<String> members) {
        int stateEpoch = before.state().stateEpoch();
        // HTTP workers are not connected all the time, and expect the jobs that were sent before their first request.
        String byDefault = members.stream().anyMatch(HttpMembers::contains) ? "earliest" : "latest";
        return initialOffset(
                        log, environment.settings(key.groupId()).offsetReset().orElse(byDefault))
                .thenCompose(offset ->
                        environment.states().submit(new ShareStateRequest.Initialize(key, stateEpoch, offset)))
                .thenCompose(initialized ->
                        initialized.error() == Errors.NONE ? read() : CompletableFuture.completedFuture(initialized))
                .thenCompose(ShareStateLoader::state);
    }

    /** May read from disk. */
    private CompletableFuture<Long> initialOffset(PartitionLog log, String reset) {
        long end = partition.highWatermark().offset();
        long timestampMs = ShareGroupSettings.startTimestamp(
                reset, environment.clock().get().wallMs());
        if (timestampMs >= 0) {
            return environment
                    .reads()
                    .firstAtOrAfter(log, timestampMs, end, environment.blocking())
                    .thenApply(found -> found.map(TimestampedOffset::offset).orElse(end));
        }
        return CompletableFuture.completedFuture(reset.equals("earliest") ? log.logStartOffset() : end);
    }
}
