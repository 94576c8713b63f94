package io.millrace.standby.director;

import io.millrace.api.restore.TakeCutCall;
import io.millrace.client.Pieces;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.Step;
import io.millrace.standby.operation.ReadFinishedJobsOperation;
import io.millrace.standby.operation.ReadFinishedJobsOperation.Queue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads and writes which jobs of a queue are finished behind an unfinished one, so that a promotion does not repeat them. Used by the director's thread. */
record FinishedJobs(Clusters clusters, ShareStateStore queues) {
    Map<Queue, List<StateBatch>> read(Step.Side side, List<TakeCutCall.Group> groups) {
        List<Queue> all = groups.stream()
                .filter(TakeCutCall.Group::isShareGroup)
                .flatMap(group ->
                        group.positions().stream().map(position -> new Queue(group.name(), position.partition())))
                .toList();
        Map<Queue, List<StateBatch>> finished = new HashMap<>();
        for (List<Queue> piece : Pieces.of(all, queue -> queue.toString().length())) {
            List<List<StateBatch>> found = clusters.of(side)
                    .admin()
                    .call(ReadFinishedJobsOperation.TYPE, new ReadFinishedJobsOperation.Request(piece))
                    .finished();
            for (int i = 0; i < piece.size(); i++) {
                finished.put(piece.get(i), found.get(i));
            }
        }
        return finished;
    }

    /** @param group its start offsets have just been set, which has removed its finished jobs */
    void write(GroupProgress group) {
        group.positions()
                .forEach((partition, position) -> ReadFinishedJobsOperation.key(
                                clusters.metadata.image(), new Queue(group.name(), partition))
                        .filter(_ -> !position.finished().isEmpty())
                        .ifPresent(key -> write(key, position)));
    }

    /** A member that has joined meanwhile may have moved the start offset. */
    private void write(SharePartitionKey key, GroupProgress.Position position) {
        ShareState present = submit(new ShareStateRequest.Summarize(key));
        if (present.startOffset() == position.offset()) {
            ShareState empty = submit(new ShareStateRequest.Read(key, present.leaderEpoch()));
            long count = position.finished().stream()
                    .mapToLong(batch -> batch.lastOffset() - batch.firstOffset() + 1)
                    .sum();
            submit(new ShareStateRequest.Write(
                    key,
                    present.stateEpoch(),
                    present.leaderEpoch(),
                    position.offset(),
                    (int) Math.min(Integer.MAX_VALUE, count),
                    position.finished(),
                    empty.redrives()));
        }
    }

    private ShareState submit(ShareStateRequest request) {
        return ReadFinishedJobsOperation.state(queues.submit(request).join());
    }
}
