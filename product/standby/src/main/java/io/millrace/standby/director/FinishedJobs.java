package io.millrace.standby.director;

import io.millrace.client.Pieces;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.migration.cluster.GroupPositions;
import io.millrace.standby.operation.ReadFinishedJobsOperation;
import io.millrace.standby.operation.ReadFinishedJobsOperation.Queue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Copies which jobs of a queue are finished behind an unfinished one, so that a promotion does not repeat them. Used by the director's thread. */
final class FinishedJobs {
    private final Clusters clusters;

    private final Map<Queue, Finished> copied = new HashMap<>();

    private record Finished(long startOffset, List<StateBatch> batches) {}

    FinishedJobs(Clusters clusters) {
        this.clusters = clusters;
    }

    /**
     * @param groups their start offsets have just been copied
     * @param ends those of the cut. Later offsets can get other records after a forced promotion
     */
    void copy(List<GroupPositions> groups, Map<TopicPartition, Long> ends) {
        Map<Queue, Long> starts = new LinkedHashMap<>();
        groups.stream()
                .filter(GroupPositions::share)
                .forEach(group -> group.offsets()
                        .forEach(
                                (partition, start) -> starts.put(new Queue(group.group(), partition), start.offset())));
        copied.keySet().retainAll(starts.keySet());
        for (List<Queue> piece :
                Pieces.of(starts.keySet(), queue -> queue.toString().length())) {
            List<List<StateBatch>> found = clusters.primary()
                    .admin()
                    .call(ReadFinishedJobsOperation.TYPE, new ReadFinishedJobsOperation.Request(piece))
                    .finished();
            for (int i = 0; i < piece.size(); i++) {
                Queue queue = piece.get(i);
                long start = starts.getOrDefault(queue, 0L);
                update(
                        queue,
                        new Finished(start, within(found.get(i), start, ends.getOrDefault(queue.partition(), 0L))));
            }
        }
    }

    private static List<StateBatch> within(List<StateBatch> batches, long start, long end) {
        return batches.stream()
                .map(batch -> new StateBatch(
                        Math.max(start, batch.firstOffset()),
                        Math.min(end - 1, batch.lastOffset()),
                        batch.deliveryState(),
                        batch.deliveryCount()))
                .filter(batch -> batch.firstOffset() <= batch.lastOffset())
                .toList();
    }

    /** This cluster can have finished jobs from before this director. */
    private void update(Queue queue, Finished finished) {
        Finished before = copied.get(queue);
        ReadFinishedJobsOperation.key(clusters.metadata.image(), queue)
                .filter(key -> !finished.equals(before)
                        && (!finished.batches().isEmpty()
                                || (before == null
                                        ? hasFinishedJobs(key)
                                        : !before.batches().isEmpty())))
                .ifPresent(key -> replace(key, finished));
        copied.put(queue, finished);
    }

    private boolean hasFinishedJobs(SharePartitionKey key) {
        return submit(new ShareStateRequest.Summarize(key)).finishedCount() > 0;
    }

    /** Forgets what a queue of this cluster knows of the offsets from a limit on, which will get other records. */
    void truncate(Queue queue, long limit) {
        ReadFinishedJobsOperation.key(clusters.metadata.image(), queue).ifPresent(key -> {
            ShareState state = submit(new ShareStateRequest.Read(
                    key, submit(new ShareStateRequest.Summarize(key)).leaderEpoch()));
            if (state.batches().stream().anyMatch(batch -> batch.lastOffset() >= limit)) {
                replace(
                        key,
                        new Finished(
                                state.startOffset(),
                                within(ReadFinishedJobsOperation.finished(state), state.startOffset(), limit)));
            }
        });
    }

    /** Begins with a new state epoch, because a redrive makes finished jobs wait again. A group with members here has its own start offset. */
    private void replace(SharePartitionKey key, Finished finished) {
        ShareState present = submit(new ShareStateRequest.Summarize(key));
        if (present.startOffset() == finished.startOffset()) {
            int epoch = present.stateEpoch() + 1;
            submit(new ShareStateRequest.Initialize(key, epoch, finished.startOffset()));
            ShareState empty = submit(new ShareStateRequest.Read(key, present.leaderEpoch()));
            long count = finished.batches().stream()
                    .mapToLong(batch -> batch.lastOffset() - batch.firstOffset() + 1)
                    .sum();
            submit(new ShareStateRequest.Write(
                    key,
                    epoch,
                    present.leaderEpoch(),
                    finished.startOffset(),
                    (int) Math.min(Integer.MAX_VALUE, count),
                    finished.batches(),
                    empty.redrives()));
        }
    }

    private ShareState submit(ShareStateRequest request) {
        return ReadFinishedJobsOperation.state(clusters.queues.submit(request).join());
    }
}
