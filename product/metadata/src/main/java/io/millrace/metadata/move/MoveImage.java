package io.millrace.metadata.move;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Automatic moves, outages and maintenance in the cluster image. Immutable.
 *
 * @param onByDefault whether the cluster was created at level 7 or later, which makes automatic repair and balancing the default
 * @param inProgress the automatic moves in progress, by topic id and partition
 * @param latestBatch the last change of automatic moves, from which brokers learn its reason
 * @param outages as the controller has last recorded them
 * @param maintenance start of the maintenance in milliseconds since the epoch, by broker id
 * @param withFailedDisk ids of brokers that have reported a failed log directory since their start
 * @param requests the latest request for each {@link MovePlan#broker}
 */
public record MoveImage(
        boolean onByDefault,
        PMap<Uuid, PMap<Integer, AutomaticMove>> inProgress,
        Optional<MoveBatch> latestBatch,
        List<Outage> outages,
        PMap<Integer, Long> maintenance,
        PSet<Integer> withFailedDisk,
        PMap<Integer, MoveRequest> requests) {
    public static final MoveImage EMPTY = new MoveImage(
            false,
            HashTreePMap.empty(),
            Optional.empty(),
            List.of(),
            HashTreePMap.empty(),
            HashTreePSet.empty(),
            HashTreePMap.empty());

    public static final MoveImage OF_NEW_CLUSTER = new MoveImage(
            true,
            HashTreePMap.empty(),
            Optional.empty(),
            List.of(),
            HashTreePMap.empty(),
            HashTreePSet.empty(),
            HashTreePMap.empty());

    /**
     * A reassignment in progress that the controller has started by itself, or for a {@link MoveRequest}.
     *
     * @param original the replicas before the move, preferred leader first. A move back to them cancels it
     */
    public record AutomaticMove(MoveKind kind, List<Integer> original) {
        public AutomaticMove {
            original = List.copyOf(original);
        }
    }

    /**
     * The automatic moves that one command has started, changed or cancelled.
     *
     * @param version of the image with that command
     * @param partitions number of partitions whose replicas the command has changed
     */
    public record MoveBatch(long version, MoveKind kind, String reason, int partitions) {}

    public MoveImage {
        outages = List.copyOf(outages);
    }

    /** The automatic move of a partition; empty if it is not being reassigned, or by a user. */
    public Optional<AutomaticMove> move(Uuid topicId, int partition) {
        return Optional.ofNullable(movesOf(topicId).get(partition));
    }

    private PMap<Integer, AutomaticMove> movesOf(Uuid topicId) {
        return inProgress.getOrDefault(topicId, HashTreePMap.empty());
    }

    /** The number of automatic moves of a kind that are in progress. */
    public long countMoves(MoveKind kind) {
        return inProgress.values().stream()
                .flatMap(topic -> topic.values().stream())
                .filter(move -> move.kind() == kind)
                .count();
    }

    public boolean isInMaintenance(int brokerId) {
        return maintenance.containsKey(brokerId);
    }

    /** A broker that has started with a failed disk cannot create a replica of an existing partition, whose log may be on that disk. */
    public boolean acceptsMoves(int brokerId) {
        return !isInMaintenance(brokerId) && !withFailedDisk.contains(brokerId);
    }

    public MoveImage withDisk(int brokerId, boolean hasFailed) {
        PSet<Integer> brokers = hasFailed ? withFailedDisk.plus(brokerId) : withFailedDisk.minus(brokerId);
        return new MoveImage(onByDefault, inProgress, latestBatch, outages, maintenance, brokers, requests);
    }

    public MoveImage withMove(Uuid topicId, int partition, AutomaticMove move) {
        return withInProgress(inProgress.plus(topicId, movesOf(topicId).plus(partition, move)));
    }

    public MoveImage withoutMove(Uuid topicId, int partition) {
        if (!movesOf(topicId).containsKey(partition)) {
            return this;
        }
        PMap<Integer, AutomaticMove> others = movesOf(topicId).minus(partition);
        return withInProgress(others.isEmpty() ? inProgress.minus(topicId) : inProgress.plus(topicId, others));
    }

    public MoveImage withoutMoves(Uuid topicId) {
        return withInProgress(inProgress.minus(topicId));
    }

    private MoveImage withInProgress(PMap<Uuid, PMap<Integer, AutomaticMove>> newMoves) {
        return new MoveImage(onByDefault, newMoves, latestBatch, outages, maintenance, withFailedDisk, requests);
    }

    /** The oldest first. */
    public List<MoveRequest> runningRequests() {
        return requests.values().stream()
                .filter(MoveRequest::isRunning)
                .sorted(Comparator.comparingLong(MoveRequest::id))
                .toList();
    }

    public MoveImage withRequest(MoveRequest request) {
        return withRequests(requests.plus(request.plan().broker(), request));
    }

    public MoveImage withRequests(PMap<Integer, MoveRequest> newRequests) {
        return new MoveImage(onByDefault, inProgress, latestBatch, outages, maintenance, withFailedDisk, newRequests);
    }

    public MoveImage withLatestBatch(MoveBatch batch) {
        return new MoveImage(
                onByDefault, inProgress, Optional.of(batch), outages, maintenance, withFailedDisk, requests);
    }

    public MoveImage withOutages(List<Outage> newOutages) {
        return new MoveImage(onByDefault, inProgress, latestBatch, newOutages, maintenance, withFailedDisk, requests);
    }

    public MoveImage withMaintenance(PMap<Integer, Long> newMaintenance) {
        return new MoveImage(onByDefault, inProgress, latestBatch, outages, newMaintenance, withFailedDisk, requests);
    }
}
