package io.millrace.simulation.client;

import io.millrace.simulation.check.Invariant;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.check.SimulatedRecords;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Writes numbered records to one partition with {@code acks=all}, and sends each batch again until it is acknowledged. Several batches can
 * be in flight.
 */
public final class PartitionProducer {
    private static final short VERSION = 12;
    private static final short ACKS_ALL = -1;
    private static final int TIMEOUT_MS = 1_000;
    private static final int MAX_RECORDS = 4;

    /** Brokers recognize this many batches of a producer if they are sent again. */
    private static final int REMEMBERED_BATCHES = 5;

    private static final Set<Errors> RETRIABLE = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.REQUEST_TIMED_OUT,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);

    private final Client client;
    private final int partition;
    private final Settings settings;
    private final RecordChecker checker;
    private final Deque<Batch> unacknowledged = new ArrayDeque<>();
    private long producerId = -1;
    private int batches;
    private int nextRecord;
    private int inFlight;

    /** Whether a batch has failed. No new batch is sent until all unacknowledged ones were sent again. */
    private boolean hasFailure;

    private boolean retryScheduled;
    private boolean stopping;

    private static final class Batch {
        private final int number;
        private final int firstRecord;
        private final int count;

        Batch(int number, int firstRecord, int count) {
            this.number = number;
            this.firstRecord = firstRecord;
            this.count = count;
        }
    }

    /**
     * Settings of a producer.
     *
     * @param maxInFlight unacknowledged batches at most
     * @param pauseNanos approximate pause between two batches
     */
    public record Settings(boolean idempotent, int maxInFlight, long pauseNanos) {}

    public PartitionProducer(Client client, int partition, Settings settings, RecordChecker checker) {
        this.client = client;
        this.partition = partition;
        this.settings = settings;
        this.checker = checker;
    }

    public void start() {
        if (!settings.idempotent()) {
            client.refreshLeaders(this::write);
            return;
        }
        InitProducerIdRequestData request =
                new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(TIMEOUT_MS);
        client.send(client.randomBroker(), ApiKeys.INIT_PRODUCER_ID, 4, request, received -> {
            if (received instanceof InitProducerIdResponseData response && response.errorCode() == Errors.NONE.code()) {
                producerId = response.producerId();
                client.refreshLeaders(this::write);
            } else {
                client.process().after(200 * Timeline.MILLIS, this::start);
            }
        });
    }

    /** Writes one batch, without idempotence. */
    public void writeOnce() {
        client.refreshLeaders(() -> {
            write();
            stop();
        });
    }

    /** Writes no new records. */
    public void stop() {
        stopping = true;
    }

    /** Whether the producer was stopped and all its records are acknowledged. */
    public boolean isDone() {
        return stopping && unacknowledged.isEmpty();
    }

    /** Sends a new batch if possible, and schedules the next one. */
    private void write() {
        Timeline timeline = client.process().timeline();
        if (stopping) {
            return;
        }
        if (!hasFailure && canWrite()) {
            Batch batch = new Batch(batches++, nextRecord, 1 + timeline.random().nextInt(MAX_RECORDS));
            nextRecord += batch.count;
            unacknowledged.add(batch);
            send(batch);
        }
        long pauseNanos = settings.pauseNanos();
        client.process().after(timeline.mostlyBetween(pauseNanos / 5, pauseNanos * 2), this::write);
    }

    private boolean canWrite() {
        Batch oldest = unacknowledged.peek();
        return oldest == null
                || (unacknowledged.size() < settings.maxInFlight() && batches - oldest.number < REMEMBERED_BATCHES);
    }

    private void send(Batch batch) {
        inFlight++;
        long nowMs = client.process().clock().nowMs();
        ProduceRequestData request = new ProduceRequestData().setAcks(ACKS_ALL).setTimeoutMs(TIMEOUT_MS);
        TopicProduceData topic = new TopicProduceData().setName(client.topic());
        topic.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(SimulatedRecords.batch(
                                client.name(),
                                batch.firstRecord,
                                batch.count,
                                producerId,
                                nowMs,
                                client.topic().equals(WorkloadTopics.JOBS))));
        request.topicData().add(topic);
        int leader = client.leader(partition).id();
        if (leader < 0) {
            onResponse(batch, null);
        } else {
            client.send(leader, ApiKeys.PRODUCE, VERSION, request, response -> onResponse(batch, response));
        }
    }

    private void onResponse(Batch batch, @Nullable ApiMessage received) {
        inFlight--;
        if (received instanceof ProduceResponseData response) {
            onResult(
                    batch,
                    response.responses().iterator().next().partitionResponses().getFirst());
        } else {
            hasFailure = true;
        }
        if (hasFailure && inFlight == 0 && !retryScheduled) {
            // Only when nothing is in flight: a batch that is sent again must not overtake an earlier one.
            retryScheduled = true;
            client.process().after(50 * Timeline.MILLIS, () -> client.refreshLeaders(this::retry));
        }
    }

    private void onResult(Batch batch, PartitionProduceResponse result) {
        Errors error = Errors.forCode(result.errorCode());
        if (error == Errors.NONE || error == Errors.DUPLICATE_SEQUENCE_NUMBER) {
            unacknowledged.remove(batch);
            checker.onAcknowledged(partition, client.name(), batch.firstRecord, batch.count, result.baseOffset());
            return;
        }
        boolean isOldest = batch.equals(unacknowledged.peek());
        if (!RETRIABLE.contains(error) || (isOldest && error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER)) {
            checker.violations()
                    .add(
                            Invariant.IDEMPOTENT_RECORDS_ARE_WRITTEN_ONCE,
                            "record %d of %s was rejected with %s %s",
                            batch.firstRecord,
                            client.name(),
                            error,
                            result.errorMessage());
        }
        hasFailure = true;
    }

    private void retry() {
        hasFailure = false;
        retryScheduled = false;
        List.copyOf(unacknowledged).forEach(this::send);
    }

    /** At the end of a run: all acknowledged records are in the partition. */
    public void checkRecords() {
        checker.checkProducer(partition, client.name(), settings.idempotent());
    }

    @Override
    public String toString() {
        return client.name() + " (" + unacknowledged.size() + " unacknowledged batches)";
    }
}
