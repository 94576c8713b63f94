package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.transaction.record.TransactionRecord;
import io.millrace.coordinator.transaction.record.TransactionStatus;
import io.millrace.coordinator.transaction.record.TransactionValue;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * The partitions to which the transactions of {@link TransactionModelTest} write. Markers reach them late, lost and retried, or twice.
 * Checks every marker.
 */
final class ModelPartitions implements TransactionMarkerWriter {
    static final String TOPIC = "topic";
    static final int COUNT = 3;

    private final SimulatedWorld world;
    private final Random random;

    /** Open transactions by producer id, for each partition. */
    private final List<Map<Long, Attempt>> open = new ArrayList<>();

    private final Map<Producer, Boolean> outcomes = new HashMap<>();

    /** Number of the latest {@link #write} call for each producer id. */
    private final Map<Long, Integer> latestCalls = new HashMap<>();

    private int calls;
    private int receivedMarkers;

    ModelPartitions(SimulatedWorld world, Random random) {
        this.world = world;
        this.random = random;
        for (int i = 0; i < COUNT; i++) {
            open.add(new HashMap<>());
        }
    }

    /** One transaction of a client. */
    static final class Attempt {
        private final Producer producer;
        private final Map<Integer, Boolean> outcomes = new TreeMap<>();
        private final List<Integer> written = new ArrayList<>();

        /** The outcome that the client was told; null if it does not know. */
        @Nullable
        Boolean confirmedOutcome;

        Attempt(Producer producer) {
            this.producer = producer;
        }

        /** Checks that all partitions have the same outcome, and the one that the client was told. */
        void check() {
            assertThat(outcomes.values().stream().distinct())
                    .as("outcomes of %s", producer)
                    .hasSizeLessThanOrEqualTo(1);
            if (confirmedOutcome != null) {
                assertThat(outcomes.values())
                        .as("outcomes of %s, as confirmed to its client", producer)
                        .allMatch(confirmedOutcome::equals);
            }
        }

        boolean isDecided() {
            return outcomes.keySet().containsAll(written);
        }
    }

    void write(int partition, Attempt attempt) {
        Attempt before = open.get(partition).put(attempt.producer.id(), attempt);
        assertThat(before == null || before.equals(attempt))
                .as("%s has one open transaction in partition %d", attempt.producer, partition)
                .isTrue();
        attempt.written.add(partition);
    }

    boolean hasNoOpenTransactions() {
        return open.stream().allMatch(Map::isEmpty);
    }

    int receivedMarkers() {
        return receivedMarkers;
    }

    @Override
    public void write(Markers markers, Written written) {
        checkIsLogged(markers);
        int call = ++calls;
        latestCalls.put(markers.producer().id(), call);
        markers.partitions().forEach((topic, indexes) -> indexes.forEach(index -> send(markers, call, index, written)));
    }

    private void send(Markers markers, int call, int partition, Written written) {
        var _ = world.environment().timer().schedule(random.nextInt(80), () -> {
            if (isObsolete(markers, call)) {
                return;
            }
            if (random.nextInt(4) == 0) {
                send(markers, call, partition, written);
                return;
            }
            receive(markers, partition);
            if (random.nextInt(8) == 0) {
                send(markers, call, partition, written);
            } else {
                SortedMap<String, List<Integer>> done = new TreeMap<>(Map.of(TOPIC, List.of(partition)));
                written.written(done);
            }
        });
    }

    /** If transactions share an epoch, a late marker would end the next transaction, so only the latest call sends its markers. */
    private boolean isObsolete(Markers markers, int call) {
        return markers.transactionVersion() < Transaction.EPOCH_PER_TRANSACTION
                && call != latestCalls.getOrDefault(markers.producer().id(), call);
    }

    private void receive(Markers marker, int partition) {
        receivedMarkers++;
        Attempt attempt = open.get(partition).get(marker.producer().id());
        int minDifference = marker.transactionVersion() < Transaction.EPOCH_PER_TRANSACTION ? 0 : 1;
        if (attempt != null
                && attempt.producer.epoch() + minDifference <= marker.producer().epoch()) {
            open.get(partition).remove(marker.producer().id());
            attempt.outcomes.put(partition, marker.commit());
            attempt.check();
        }
    }

    /** Checks that the outcome is in the log before its markers are written, and that it never changes. */
    private void checkIsLogged(Markers markers) {
        TransactionStatus status =
                markers.commit() ? TransactionStatus.PREPARE_COMMIT : TransactionStatus.PREPARE_ABORT;
        assertThat(isLogged(markers.shard(), status, markers.producer()))
                .as("the outcome is in the log before %s", markers)
                .isTrue();
        if (markers.transactionVersion() >= Transaction.EPOCH_PER_TRANSACTION) {
            assertThat(outcomes.merge(markers.producer(), markers.commit(), (first, second) -> first))
                    .as("outcome of %s", markers.producer())
                    .isEqualTo(markers.commit());
        }
    }

    private boolean isLogged(int shard, TransactionStatus status, Producer producer) {
        for (ByteBuffer batch : world.log().contents(shard).reversed()) {
            for (Record record :
                    MemoryRecords.readableRecords(batch.duplicate()).records()) {
                TransactionValue value = read(record);
                if (value != null
                        && value.status() == status
                        && value.producer().equals(producer)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static @Nullable TransactionValue read(Record record) {
        return TransactionRecord.read(record.key(), record.hasValue() ? record.value() : null)
                .map(TransactionRecord::value)
                .orElse(null);
    }

    @Override
    public void forget(int shard) {
        // Markers that were already sent may still arrive.
    }
}
