package io.millrace.metadata.repair;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Automatic moves, outages and maintenance in the cluster image. Empty below feature level 7. Immutable.
 *
 * @param onByDefault whether the cluster was created at level 7 or later, which makes automatic repair and balancing the default
 * @param moves the automatic moves in progress, by topic id and partition
 * @param latestBatch the last change of automatic moves, from which brokers learn its reason
 * @param outages as the controller has last recorded them
 * @param maintenance start of the maintenance in milliseconds since the epoch, by broker id
 * @param withFailedDisk ids of brokers that have reported a failed log directory since their start
 * @param requests the latest request for each {@link MovePlan#broker}
 */
public record RepairImage(
        boolean onByDefault,
        PMap<Uuid, PMap<Integer, AutomaticMove>> moves,
        Optional<MoveBatch> latestBatch,
        List<Outage> outages,
        PMap<Integer, Long> maintenance,
        PSet<Integer> withFailedDisk,
        PMap<Integer, MoveRequest> requests) {
    public static final RepairImage EMPTY = new RepairImage(
            false,
            HashTreePMap.empty(),
            Optional.empty(),
            List.of(),
            HashTreePMap.empty(),
            HashTreePSet.empty(),
            HashTreePMap.empty());

    public static final RepairImage OF_NEW_CLUSTER = new RepairImage(
            true,
            HashTreePMap.empty(),
            Optional.empty(),
            List.of(),
            HashTreePMap.empty(),
            HashTreePSet.empty(),
            HashTreePMap.empty());

    public RepairImage {
        outages = List.copyOf(outages);
    }

    /** The automatic move of a partition; empty if it is not being reassigned, or by a user. */
    public Optional<AutomaticMove> move(Uuid topicId, int partition) {
        return Optional.ofNullable(movesOf(topicId).get(partition));
    }

    private PMap<Integer, AutomaticMove> movesOf(Uuid topicId) {
        return moves.getOrDefault(topicId, HashTreePMap.empty());
    }

    /** The number of automatic moves of a kind that are in progress. */
    public long countMoves(MoveKind kind) {
        return moves.values().stream()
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

    public RepairImage withDisk(int brokerId, boolean hasFailed) {
        PSet<Integer> brokers = hasFailed ? withFailedDisk.plus(brokerId) : withFailedDisk.minus(brokerId);
        return new RepairImage(onByDefault, moves, latestBatch, outages, maintenance, brokers, requests);
    }

    public RepairImage withMove(Uuid topicId, int partition, AutomaticMove move) {
        return withMoves(moves.plus(topicId, movesOf(topicId).plus(partition, move)));
    }

    public RepairImage withoutMove(Uuid topicId, int partition) {
        if (!movesOf(topicId).containsKey(partition)) {
            return this;
        }
        PMap<Integer, AutomaticMove> others = movesOf(topicId).minus(partition);
        return withMoves(others.isEmpty() ? moves.minus(topicId) : moves.plus(topicId, others));
    }

    public RepairImage withoutMoves(Uuid topicId) {
        return withMoves(moves.minus(topicId));
    }

    private RepairImage withMoves(PMap<Uuid, PMap<Integer, AutomaticMove>> newMoves) {
        return new RepairImage(onByDefault, newMoves, latestBatch, outages, maintenance, withFailedDisk, requests);
    }

    /** The oldest first. */
    public List<MoveRequest> runningRequests() {
        return requests.values().stream()
                .filter(MoveRequest::isRunning)
                .sorted(Comparator.comparingLong(MoveRequest::id))
                .toList();
    }

    public RepairImage withRequest(MoveRequest request) {
        return withRequests(requests.plus(request.plan().broker(), request));
    }

    public RepairImage withRequests(PMap<Integer, MoveRequest> newRequests) {
        return new RepairImage(onByDefault, moves, latestBatch, outages, maintenance, withFailedDisk, newRequests);
    }

    public RepairImage withLatestBatch(MoveBatch batch) {
        return new RepairImage(onByDefault, moves, Optional.of(batch), outages, maintenance, withFailedDisk, requests);
    }

    public RepairImage withOutages(List<Outage> newOutages) {
        return new RepairImage(onByDefault, moves, latestBatch, newOutages, maintenance, withFailedDisk, requests);
    }

    public RepairImage withMaintenance(PMap<Integer, Long> newMaintenance) {
        return new RepairImage(onByDefault, moves, latestBatch, outages, newMaintenance, withFailedDisk, requests);
    }
}
