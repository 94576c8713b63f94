package io.millrace.simulation.check;

import io.millrace.queues.delivery.WaitPolicy;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.check.SimulatedRecords.ReadRecord;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedDeadLetters;
import io.millrace.simulation.cluster.WorkloadTopics;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/**
 * Checks what the members of a share group get from one partition against their acknowledgements. A replaced leader can deliver records
 * until it learns of its successor, and locks end with their leader, so those checks apply to fetches from the current leader.
 */
public final class ShareChecker {
    private static final int NOT_CURRENT = -1;

    private final Cluster cluster;
    private final int partition;
    private final RecordChecker records;
    private final int deliveriesMax;
    private final long lockNanos;
    private final WaitChecker waits;
    private final RedriveChecker redrives;
    private final Map<Long, History> histories = new HashMap<>();

    /**
     * A request of a member, as of the time when it was sent.
     *
     * @param leaderEpoch -1 unless the broker was the current leader
     */
    public record Request(String member, int broker, int leaderEpoch, long sentNanos) {}

    /** An acknowledgement that the broker has confirmed. */
    private record Confirmed(long sentNanos, long atNanos, AcknowledgeType type, int deliveryCount) {}

    private static final class History {
        /** Includes acknowledgements without a response, which may have taken effect. */
        private final Set<AcknowledgeType> sent = EnumSet.noneOf(AcknowledgeType.class);

        private final List<Confirmed> confirmed = new ArrayList<>();
        /** The fetch or renewal of each member that has not acknowledged the record yet. */
        private final Map<String, Request> locks = new TreeMap<>();
    }

    public ShareChecker(
            Cluster cluster,
            int partition,
            RecordChecker records,
            int deliveriesMax,
            long lockNanos,
            WaitPolicy policy) {
        this.cluster = cluster;
        this.partition = partition;
        this.records = records;
        this.deliveriesMax = deliveriesMax;
        this.lockNanos = lockNanos * 98 / 100; // the clock of a broker may be fast
        this.redrives = new RedriveChecker(cluster.timeline());
        this.waits = new WaitChecker(policy, records.violations(), this.lockNanos, redrives);
    }

    public RedriveChecker redrives() {
        return redrives;
    }

    public Request newRequest(String member, int broker) {
        return new Request(
                member, broker, currentEpoch(broker), cluster.timeline().nowNanos());
    }

    private int currentEpoch(int brokerId) {
        int epoch = cluster.quorum()
                .latest()
                .topic(WorkloadTopics.JOBS)
                .orElseThrow()
                .partitions()
                .get(partition)
                .leaderEpoch();
        Broker broker = cluster.hosts().get(brokerId).broker();
        Partition replica = broker == null ? null : broker.replicas().partition(WorkloadTopics.JOBS, partition);
        return replica != null && replica.leader() == brokerId && replica.leaderEpoch() == epoch ? epoch : NOT_CURRENT;
    }

    private History history(long offset) {
        return histories.computeIfAbsent(offset, _ -> new History());
    }

    /** @param counts the delivery counts of the acquired records, by offset */
    public void onDelivered(Request fetch, Map<Long, Integer> counts, List<ReadRecord> read) {
        read.forEach(record -> records.onRead(partition, fetch.member(), record.offset(), record));
        counts.forEach((offset, count) -> {
            if (read.stream().noneMatch(record -> record.offset() == offset)) {
                violated(Invariant.NO_RECORD_SKIPPED, offset, "is acquired, but not in the response to " + fetch);
            }
            if (deliveriesMax > 2 && count >= deliveriesMax && counts.size() > 1) {
                violated(Invariant.LAST_DELIVERY_HAS_ONE_RECORD, offset, "is one of " + counts);
            }
            if (fetch.leaderEpoch() != NOT_CURRENT) {
                checkAcknowledgements(fetch, offset, count);
            }
            lock(fetch, offset);
            read.stream()
                    .filter(record -> record.offset() == offset)
                    .forEach(record -> waits.onDelivered(
                            fetch, record, count, cluster.timeline().nowNanos()));
        });
    }

    private void checkAcknowledgements(Request fetch, long offset, int count) {
        for (Confirmed earlier : history(offset).confirmed) {
            boolean mayReturn = earlier.type() == AcknowledgeType.RELEASE
                    && earlier.deliveryCount() < Math.min(count, deliveriesMax);
            if (earlier.atNanos() <= fetch.sentNanos()
                    && !mayReturn
                    && !redrives.mayHaveReturned(offset, earlier.sentNanos())) {
                violated(
                        Invariant.ACKNOWLEDGEMENTS_ARE_DURABLE,
                        offset,
                        "has delivery %d for %s after %s".formatted(count, fetch, earlier));
            }
        }
    }

    private void lock(Request request, long offset) {
        Map<String, Request> locks = history(offset).locks;
        locks.put(request.member(), request);
        locks.values().removeIf(lock -> !isValid(lock));
        if (locks.size() > 1) {
            violated(Invariant.ONE_MEMBER_PER_RECORD, offset, "is locked by " + locks.values());
        }
    }

    private boolean isValid(Request lock) {
        return cluster.timeline().nowNanos() < lock.sentNanos() + lockNanos
                && lock.sentNanos() > cluster.failedShareWriteNanos().getOrDefault(partition, Long.MIN_VALUE)
                && lock.leaderEpoch() != NOT_CURRENT
                && lock.leaderEpoch() == currentEpoch(lock.broker());
    }

    /** The member sends an acknowledgement. */
    public void onSent(Request request, long offset, AcknowledgeType type) {
        history(offset).sent.add(type);
        waits.onDone(request.member());
        history(offset).locks.remove(request.member());
    }

    /** The member ends its session, which releases its records. */
    public void onLeaving(String member) {
        waits.onDone(member);
        histories.values().forEach(history -> history.locks.remove(member));
    }

    /** @param fetch the request that has acquired the record */
    public void onConfirmed(Request fetch, Request request, long offset, AcknowledgeType type, int deliveryCount) {
        if (type == AcknowledgeType.RELEASE) {
            waits.onReleased(request, offset, deliveryCount);
        }
        if (type != AcknowledgeType.RENEW) {
            history(offset)
                    .confirmed
                    .add(new Confirmed(request.sentNanos(), cluster.timeline().nowNanos(), type, deliveryCount));
        } else if (isValid(fetch)) {
            // As in Kafka, a late renewal also succeeds if the record is finished.
            lock(request, offset);
        }
    }

    /** Once the group has finished all records: each was accepted, or has a dead letter for a reason, which was not given back. */
    public void checkComplete() {
        Set<Long> givenUp = new HashSet<>();
        for (SimulatedDeadLetters.Letter letter : cluster.deadLetters().letters()) {
            if (letter.partition() == partition
                    && !redrives.isTaken(letter.position())
                    && (letter.deliveryCount() >= deliveriesMax
                            || history(letter.offset()).sent.contains(AcknowledgeType.REJECT))) {
                givenUp.add((long) letter.offset());
            }
        }
        for (long offset = 0; offset < records.committed(partition).size(); offset++) {
            if (!givenUp.contains(offset) && !history(offset).sent.contains(AcknowledgeType.ACCEPT)) {
                violated(
                        Invariant.NO_RECORD_SKIPPED,
                        offset,
                        "is finished, but members have only sent " + history(offset).sent);
            }
        }
    }

    private void violated(Invariant invariant, long offset, String details) {
        records.violations().add(invariant, "record %d of partition %d %s", offset, partition, details);
    }
}
