package io.millrace.broker.transactions;

import io.millrace.coordinator.WakeTimer;
import io.millrace.coordinator.transaction.TransactionMarkerWriter;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.system.Backoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends transaction markers to the leaders of their partitions, which may include this broker, and retries until they
 * are written.
 *
 * <p>Each broker has at most one request in flight. Markers that arrive in the meantime are sent together in the next
 * request. Thread-safe.
 */
public final class TransactionMarkerSender implements TransactionMarkerWriter {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionMarkerSender.class);
    private static final short VERSION = ApiKeys.WRITE_TXN_MARKERS.latestVersion();
    /** Per request, unless a single transaction has more. */
    private static final int PARTITIONS_MAX = 5_000;

    private static final Backoff BACKOFF = new Backoff(10, 1_000);
    /** Reached after a few seconds. */
    private static final int ATTEMPTS_BEFORE_WARNING = 10;

    /** In place of the leader of a deleted or unknown partition. {@link MissedMarkers} keeps the outcome for one that can return. */
    private static final int ABSENT = -2;

    private final Supplier<ClusterImage> image;
    private final Function<MetadataCommand, CompletableFuture<?>> submit;
    private final BrokerRequests brokers;
    private final WakeTimer timer;

    /** Latest transaction by producer id. Guarded by this. */
    private final Map<Long, PendingTransaction> transactions = new HashMap<>();

    /** Markers to send, by broker id. Guarded by this. */
    private final Map<Integer, Queue<MarkerPart>> queues = new HashMap<>();

    /** Brokers with a request in flight. Guarded by this. */
    private final Set<Integer> inFlight = new HashSet<>();

    /**
     * @param submit submits a command to the metadata log
     * @param timer schedules retries
     */
    public TransactionMarkerSender(
            Supplier<ClusterImage> image,
            Function<MetadataCommand, CompletableFuture<?>> submit,
            BrokerRequests brokers,
            WakeTimer timer) {
        this.submit = submit;
        this.image = image;
        this.brokers = brokers;
        this.timer = timer;
    }

    /** A transaction whose markers are being written. Compared by identity. */
    static final class PendingTransaction {
        private final Markers markers;
        private final Written written;

        /** Outcomes for deleted topics that the metadata log has applied, whether they have changed the image or not. */
        private final List<MetadataCommand> recorded = new CopyOnWriteArrayList<>();
        /** Partitions whose marker is not written yet. Guarded by the sender. */
        private int remaining;

        private PendingTransaction(Markers markers, Written written) {
            this.markers = markers;
            this.written = written;
            this.remaining = size(markers.partitions());
        }

        Markers markers() {
            return markers;
        }
    }

    private static int size(SortedMap<String, List<Integer>> partitions) {
        return partitions.values().stream().mapToInt(List::size).sum();
    }

    /** Partitions of one transaction that have the same leader. */
    record MarkerPart(PendingTransaction transaction, SortedMap<String, List<Integer>> partitions, int attempts) {}

    @Override
    public void write(Markers markers, Written written) {
        if (markers.partitions().isEmpty()) {
            forget(markers.producer());
            return;
        }
        PendingTransaction transaction = new PendingTransaction(markers, written);
        synchronized (this) {
            transactions.put(markers.producer().id(), transaction);
        }
        dispatch(new MarkerPart(transaction, markers.partitions(), 0));
    }

    @Override
    public synchronized void forget(int shard) {
        transactions.values().removeIf(transaction -> transaction.markers.shard() == shard);
    }

    /** The producer's next transaction may have the same epoch, and a late marker of this one would end it. */
    private synchronized void forget(Producer producer) {
        transactions.remove(producer.id());
    }

    private synchronized boolean isCurrent(PendingTransaction transaction) {
        return transaction.equals(
                transactions.get(transaction.markers.producer().id()));
    }

    /** Queues markers for the current leaders of their partitions. */
    private void dispatch(MarkerPart part) {
        if (!isCurrent(part.transaction)) {
            return;
        }
        ClusterImage currentImage = image.get();
        List<? extends MetadataCommand> outcomes = MissedMarkers.of(currentImage, part.transaction.markers);
        if (!part.transaction.recorded.containsAll(outcomes)) {
            recordThenDispatch(part, outcomes);
            return;
        }
        Map<Integer, SortedMap<String, List<Integer>>> byLeader = byLeader(currentImage, part.partitions);
        SortedMap<String, List<Integer>> absent = byLeader.remove(ABSENT);
        if (absent != null) {
            written(part.transaction, absent);
        }
        byLeader.forEach((leader, partitions) -> {
            MarkerPart leaderPart = new MarkerPart(part.transaction, partitions, part.attempts);
            if (leader < 0) {
                retry(leaderPart, Errors.LEADER_NOT_AVAILABLE);
            } else {
                enqueue(leader, leaderPart);
            }
        });
    }

    private void recordThenDispatch(MarkerPart part, List<? extends MetadataCommand> outcomes) {
        var _ = CompletableFuture.allOf(outcomes.stream().map(submit).toArray(CompletableFuture[]::new))
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        part.transaction.recorded.addAll(outcomes);
                        dispatch(part);
                    } else {
                        LOG.debug("Cannot record the outcome of a transaction for a deleted topic", failure);
                        retry(part, Errors.NOT_CONTROLLER);
                    }
                });
    }

    private static Map<Integer, SortedMap<String, List<Integer>>> byLeader(
            ClusterImage currentImage, SortedMap<String, List<Integer>> partitions) {
        Map<Integer, SortedMap<String, List<Integer>>> byLeader = new HashMap<>();
        partitions.forEach((topic, indexes) -> {
            TopicImage topicImage = currentImage.topic(topic).orElse(null);
            indexes.forEach(index -> byLeader.computeIfAbsent(leader(topicImage, index), _ -> new TreeMap<>())
                    .computeIfAbsent(topic, _ -> new ArrayList<>())
                    .add(index));
        });
        return byLeader;
    }

    private static int leader(@Nullable TopicImage topic, int index) {
        if (topic == null || index >= topic.partitions().size()) {
            return ABSENT;
        }
        return topic.partitions().get(index).leader();
    }

    private void enqueue(int broker, MarkerPart part) {
        synchronized (this) {
            queues.computeIfAbsent(broker, _ -> new ArrayDeque<>()).add(part);
        }
        send(broker);
    }

    /** Sends the queued markers of a broker, unless it has a request in flight. */
    private void send(int broker) {
        List<MarkerPart> parts = takeNext(broker);
        if (!parts.isEmpty()) {
            var _ = brokers.send(
                            broker,
                            ApiKeys.WRITE_TXN_MARKERS,
                            VERSION,
                            WriteTxnMarkersRequests.request(parts),
                            new WriteTxnMarkersResponseData())
                    .whenComplete((response, failure) -> {
                        synchronized (this) {
                            inFlight.remove(broker);
                        }
                        send(broker);
                        parts.forEach(part -> onResponse(part, response, failure));
                    });
        }
    }

    private synchronized List<MarkerPart> takeNext(int broker) {
        Queue<MarkerPart> queue = queues.get(broker);
        List<MarkerPart> parts = new ArrayList<>();
        if (queue == null || inFlight.contains(broker)) {
            return parts;
        }
        int partitions = 0;
        for (MarkerPart next = queue.peek();
                next != null && (partitions == 0 || partitions + size(next.partitions) <= PARTITIONS_MAX);
                next = queue.peek()) {
            queue.remove();
            if (isCurrent(next.transaction)) {
                parts.add(next);
                partitions += size(next.partitions);
            }
        }
        if (!parts.isEmpty()) {
            inFlight.add(broker);
        }
        return parts;
    }

    private void onResponse(
            MarkerPart part, @Nullable WriteTxnMarkersResponseData response, @Nullable Throwable failure) {
        if (response == null) {
            LOG.debug("Retrying transaction markers after a failed request", failure);
            retry(part, Errors.NETWORK_EXCEPTION);
            return;
        }
        WriteTxnMarkersRequests.results(part, response)
                .forEach((error, partitions) ->
                        onResponse(new MarkerPart(part.transaction, partitions, part.attempts), error));
    }

    private void onResponse(MarkerPart part, Errors error) {
        switch (error) {
            case NONE -> written(part.transaction, part.partitions);
            case INVALID_PRODUCER_EPOCH -> {
                LOG.warn(
                        "Skipped transaction markers of {} for {}: the producer already has a newer epoch there",
                        part.transaction.markers.producer(),
                        part.partitions);
                written(part.transaction, part.partitions);
            }
            case TRANSACTION_COORDINATOR_FENCED -> {
                LOG.info(
                        "Stopped writing transaction markers of {}: another broker is its coordinator now",
                        part.transaction.markers.producer());
                forget(part.transaction);
            }
            default -> retry(part, error);
        }
    }

    /**
     * Ignores the result if the coordinator has replaced the transaction. Otherwise the newer one would be complete
     * before its markers are written.
     */
    private void written(PendingTransaction transaction, SortedMap<String, List<Integer>> partitions) {
        synchronized (this) {
            if (!isCurrent(transaction)) {
                return;
            }
            transaction.remaining -= size(partitions);
            if (transaction.remaining == 0) {
                forget(transaction);
            }
        }
        transaction.written.written(partitions);
    }

    private synchronized void forget(PendingTransaction transaction) {
        transactions.remove(transaction.markers.producer().id(), transaction);
    }

    private void retry(MarkerPart part, Errors error) {
        int attempts = part.attempts + 1;
        if (attempts == ATTEMPTS_BEFORE_WARNING) {
            LOG.warn(
                    "Transaction markers of {} for {} are not written after {} attempts: {}. Retrying until they are",
                    part.transaction.markers.producer(),
                    part.partitions,
                    attempts,
                    error);
        }
        long delayMs = BACKOFF.delayMs(attempts);
        var _ = timer.schedule(delayMs, () -> dispatch(new MarkerPart(part.transaction, part.partitions, attempts)));
    }
}
