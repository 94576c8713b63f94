package io.millrace.queues.state;

import io.millrace.coordinator.Admission;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.CoordinatorShard;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.ShardRouter.ShardList;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.UndoMap;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.state.HeapSizes;
import io.millrace.protocol.state.StateBudget.Priority;
import io.millrace.queues.state.ShareStateCommand.DeleteUnknownTopics;
import io.millrace.queues.state.ShareStateCommand.Serve;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The share coordinator for one partition of {@code __share_group_state}. Fences the partition leaders: after a leader
 * has read a state, no earlier leader can write it. Used by the thread of the shard.
 */
final class ShareCoordinatorShard implements CoordinatorShard<ShareStateCommand, ShareStateRecord> {
    private static final int STATE_BYTES = 220;
    private static final int BATCH_BYTES = 44;

    /** Members that acknowledge out of order leave a few ranges for a short time. */
    private static final int USUAL_BATCHES = 16;

    private static final Admission NEW_PARTITION =
            new Admission(Priority.NEW, Errors.POLICY_VIOLATION, "a further partition of a share group");
    private static final Admission WRITE = Admission.ongoing("acknowledgements of a share group");

    private final UndoMap<SharePartitionKey, ShareState> states;
    private final Supplier<ClusterImage> image;

    ShareCoordinatorShard(UndoLog undo, Supplier<ClusterImage> image) {
        this.states = new UndoMap<>(
                undo,
                (key, state) -> STATE_BYTES
                        + HeapSizes.of(key.groupId())
                        + (long) BATCH_BYTES
                                * (state.batches().size()
                                        + state.redrives().positions().size()),
                SharePartitionKey::groupId);
        this.image = image;
    }

    @Override
    public CoordinatorResult<ShareStateCommand, ShareStateRecord> decide(ShareStateCommand command, Timestamps now) {
        return switch (command) {
            case Serve(ShareStateRequest request, var replyHandle) -> {
                Decision decision = decide(request, states.get(request.partition()), now.wallMs());
                yield new CoordinatorResult<>(
                        decision.changes(), List.of(new Reply<>(replyHandle, decision.result())), List.of(), true);
            }
            case ShareStateCommand.ListUnfinished(var replyHandle) ->
                CoordinatorResult.reply(new Reply<>(replyHandle, new ShardList<>(Errors.NONE, unfinishedJobs())));
            case DeleteUnknownTopics _ -> new CoordinatorResult<>(tombstones(), List.of(), List.of(), false);
        };
    }

    @Override
    public Optional<Admission> admission(ShareStateCommand command) {
        return command instanceof Serve serve
                ? Optional.of(admissionOf(serve.request().partition()))
                : Optional.empty();
    }

    private Admission admissionOf(SharePartitionKey key) {
        return states.get(key) == null
                ? NEW_PARTITION
                : WRITE.resumingIf(() -> Objects.requireNonNullElse(states.get(key), ShareState.NONE)
                                .batches()
                                .size()
                        <= USUAL_BATCHES);
    }

    private record Decision(ShareStateResult result, List<ShareStateRecord> changes) {
        static Decision unchanged(ShareStateResult result) {
            return new Decision(result, List.of());
        }

        static Decision rejected(Errors error, String message) {
            return unchanged(new ShareStateResult(error, message, ShareState.NONE));
        }

        static Decision changed(ShareStateRequest request, @Nullable ShareState state, ShareStateResult result) {
            return new Decision(result, List.of(new ShareStateRecord(request.partition(), state)));
        }
    }

    private static Decision decide(ShareStateRequest request, @Nullable ShareState known, long nowMs) {
        return switch (request) {
            case ShareStateRequest.Read read -> read(read, known, nowMs);
            case ShareStateRequest.Summarize _ ->
                Decision.unchanged(ShareStateResult.of(known == null ? ShareState.NONE : known));
            case ShareStateRequest.Initialize initialize -> initialize(initialize, known, nowMs);
            case ShareStateRequest.Write write -> write(write, known, nowMs);
            case ShareStateRequest.Delete _ ->
                known == null
                        ? Decision.unchanged(ShareStateResult.DONE)
                        : Decision.changed(request, null, ShareStateResult.DONE);
        };
    }

    private static Decision read(ShareStateRequest.Read read, @Nullable ShareState known, long nowMs) {
        if (known == null) {
            return Decision.rejected(
                    Errors.INVALID_REQUEST, "Read operation on uninitialized share partition not allowed.");
        }
        if (read.leaderEpoch() < known.leaderEpoch()) {
            return Decision.unchanged(ShareStateResult.failed(Errors.FENCED_LEADER_EPOCH));
        }
        if (read.leaderEpoch() == known.leaderEpoch()) {
            return Decision.unchanged(ShareStateResult.of(known));
        }
        ShareState next = known.forNewLeader(read.leaderEpoch(), nowMs);
        return Decision.changed(read, next, ShareStateResult.of(next));
    }

    private static Decision initialize(
            ShareStateRequest.Initialize initialize, @Nullable ShareState known, long nowMs) {
        if (known != null && initialize.stateEpoch() < known.stateEpoch()) {
            return Decision.unchanged(ShareStateResult.failed(Errors.FENCED_STATE_EPOCH));
        }
        if (known != null
                && initialize.stateEpoch() == known.stateEpoch()
                && known.startOffset() != ShareState.NO_OFFSET) {
            // A repeated request, or that of a former leader, must neither undo acknowledgements nor skip records.
            return Decision.unchanged(
                    initialize.startOffset() == known.startOffset()
                            ? ShareStateResult.DONE
                            : ShareStateResult.failed(Errors.FENCED_STATE_EPOCH));
        }
        ShareState next = new ShareState(
                known == null ? 0 : known.snapshotEpoch() + 1,
                initialize.stateEpoch(),
                known == null ? 0 : known.leaderEpoch(),
                initialize.startOffset(),
                0,
                nowMs,
                nowMs,
                List.of(),
                known == null ? Redrives.NONE : known.redrives());
        return Decision.changed(initialize, next, ShareStateResult.DONE);
    }

    private static Decision write(ShareStateRequest.Write write, @Nullable ShareState known, long nowMs) {
        if (known == null) {
            return Decision.rejected(
                    Errors.INVALID_REQUEST, "Write operation on uninitialized share partition not allowed.");
        }
        if (write.leaderEpoch() < known.leaderEpoch()) {
            return Decision.unchanged(ShareStateResult.failed(Errors.FENCED_LEADER_EPOCH));
        }
        if (write.stateEpoch() < known.stateEpoch()
                || write.redrives().epoch() < known.redrives().epoch()) {
            return Decision.unchanged(ShareStateResult.failed(Errors.FENCED_STATE_EPOCH));
        }
        ShareState base =
                write.redrives().epoch() > known.redrives().epoch() ? known.clearedFor(write.redrives()) : known;
        ShareState next =
                base.merge(write.leaderEpoch(), write.startOffset(), write.finishedCount(), write.batches(), nowMs);
        return Decision.changed(write, next, ShareStateResult.DONE);
    }

    private List<FirstUnfinishedJob> unfinishedJobs() {
        ClusterImage now = image.get();
        return states.entries().stream()
                .flatMap(each -> {
                    var group = new ConfigResource(
                            ConfigResource.Type.GROUP, each.getKey().groupId());
                    return FirstUnfinishedJob.of(each.getKey(), each.getValue(), now.configs(group)).stream();
                })
                .toList();
    }

    private List<ShareStateRecord> tombstones() {
        ClusterImage now = image.get();
        return states.entries().stream()
                .map(Map.Entry::getKey)
                .filter(partition -> !now.existsOrCanReturn(partition.topicId()))
                .map(partition -> new ShareStateRecord(partition, null))
                .toList();
    }

    @Override
    public void replay(ShareStateRecord change) {
        ShareState state = change.state();
        if (state == null) {
            states.remove(change.partition());
        } else {
            states.put(change.partition(), state);
        }
    }

    @Override
    public List<Timer<ShareStateCommand>> timers(Timestamps now) {
        return List.of();
    }
}
