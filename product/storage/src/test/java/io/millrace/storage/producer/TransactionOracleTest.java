package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.Batches;
import io.millrace.storage.verification.Verification;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the checks of transactional batches and markers with Kafka's ProducerStateManager. {@link #byKafka} repeats what Kafka's log does around
 * it, such as the verification of a transaction's first batch.
 */
class TransactionOracleTest {
    private final Path directory;
    private final Map<Long, Verification> verified = new HashMap<>();
    private final Map<String, Integer> results = new TreeMap<>();
    private ProducerStates millrace = new ProducerStates(1_000);
    private ProducerStateManager kafka;
    private long nextOffset;

    TransactionOracleTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        this.kafka = kafka(directory);
    }

    private static ProducerStateManager kafka(Path directory) throws Exception {
        return new ProducerStateManager(
                new TopicPartition("t", 0),
                directory.toFile(),
                60_000,
                new ProducerStateManagerConfig(1 << 30, true),
                Time.SYSTEM);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void acceptsAndRejectsTheSameBatchesAsKafka(long seed) throws Exception {
        Random random = new Random(seed);
        for (int i = 0; i < 4_000; i++) {
            long id = random.nextInt(4);
            if (random.nextInt(3) == 0) {
                verify(random, id);
            }
            boolean marker = random.nextInt(3) == 0;
            int version = random.nextInt(3);
            ByteBuffer batch = marker ? marker(random, id) : data(random, id);
            RecordBatchFormat.assign(batch, 0, nextOffset, 0);

            String expected = byKafka(batch, version);
            assertThat(byMillrace(batch, version))
                    .as("seed %d, step %d", seed, i)
                    .isEqualTo(expected);
            results.merge((marker ? "marker " : "data ") + expected.replaceAll("\\d+", "N"), 1, Integer::sum);

            assertThat(millrace.openTransactions().stream().findFirst())
                    .as("first unstable offset, seed %d, step %d", seed, i)
                    .isEqualTo(kafka.firstUndecidedOffset().stream().boxed().findFirst());
            if (random.nextInt(400) == 0) {
                exchangeSnapshots();
            }
        }
        assertThat(results.keySet())
                .as("%s", results)
                .contains(
                        "data accepted",
                        "data duplicate",
                        "data refused with INVALID_TXN_STATE",
                        "data refused with INVALID_PRODUCER_EPOCH",
                        "data refused with OUT_OF_ORDER_SEQUENCE_NUMBER",
                        "marker accepted",
                        "marker aborted from N to N, stable up to N",
                        "marker committed from N to N, stable up to N",
                        "marker refused with INVALID_PRODUCER_EPOCH",
                        "marker refused with TRANSACTION_COORDINATOR_FENCED");
    }

    private Optional<ProducerStateEntry> entry(long id) {
        return kafka.lastEntry(id);
    }

    private static int nextSequence(Optional<ProducerStateEntry> entry) {
        return entry.flatMap(e -> e.batchMetadata().stream().reduce((first, second) -> second))
                .map(last -> last.lastSeq() + 1)
                .orElse(0);
    }

    private boolean ongoing(long id, short epoch) {
        return entry(id)
                .filter(e -> e.currentTxnFirstOffset().isPresent() && e.producerEpoch() == epoch)
                .isPresent();
    }

    private void verify(Random random, long id) {
        short epoch = (short) (epoch(id) + (random.nextInt(4) == 0 ? 1 : 0));
        int sequence = random.nextInt(4) == 0 ? random.nextInt(3) : nextSequence(entry(id));
        boolean bumpsEpoch = random.nextBoolean();
        Verification verification = millrace.verifications().begin(id, epoch, sequence, bumpsEpoch);
        assertThat(verification == null).isEqualTo(ongoing(id, epoch));
        if (verification != null) {
            kafka.maybeCreateVerificationStateEntry(id, sequence, epoch, bumpsEpoch);
            verified.put(id, verification);
        }
    }

    private short epoch(long id) {
        return entry(id).map(ProducerStateEntry::producerEpoch).orElse((short) 0);
    }

    private ByteBuffer marker(Random random, long id) {
        int epoch = Math.max(0, epoch(id) + random.nextInt(4) - 1);
        int coordinator = entry(id).map(ProducerStateEntry::coordinatorEpoch).orElse(0);
        int coordinatorEpoch = Math.max(0, coordinator + (random.nextInt(6) == 0 ? random.nextInt(3) - 1 : 0));
        return new TransactionMarker(random.nextBoolean(), coordinatorEpoch).batch(1, id, (short) epoch);
    }

    private ByteBuffer data(Random random, long id) {
        int epoch = epoch(id);
        int sequence = nextSequence(entry(id));
        switch (random.nextInt(10)) {
            case 0 -> sequence += 1;
            case 1 -> {
                epoch += 1;
                sequence = random.nextInt(2);
            }
            case 2 -> epoch = Math.max(0, epoch - 1);
            case 3 -> sequence = Math.max(0, sequence - 1);
            default -> {}
        }
        // During a verification Kafka also rejects batches without a transaction, which no producer sends.
        return random.nextInt(5) == 0 && kafka.verificationStateEntry(id) == null
                ? Batches.idempotent(id, epoch, sequence, 1, "v")
                : Batches.transactional(id, epoch, sequence, "v");
    }

    private String byKafka(ByteBuffer bytes, int version) {
        RecordBatch batch = MemoryRecords.readableRecords(bytes.duplicate())
                .batches()
                .iterator()
                .next();
        long id = batch.producerId();
        Optional<ProducerStateEntry> known = entry(id);
        if (!batch.isControlBatch() && known.isPresent() && known.get().producerEpoch() == batch.producerEpoch()) {
            for (BatchMetadata old : known.get().batchMetadata()) {
                if (old.firstSeq() == batch.baseSequence() && old.lastSeq() == batch.lastSequence()) {
                    return "duplicate";
                }
            }
        }
        if (batch.isTransactional() && !ongoing(id, batch.producerEpoch())) {
            if (known.isPresent() && batch.producerEpoch() < known.get().producerEpoch()) {
                return "refused with INVALID_PRODUCER_EPOCH";
            }
            if (!batch.isControlBatch() && kafka.verificationStateEntry(id) == null) {
                return "refused with INVALID_TXN_STATE";
            }
        }
        try {
            var update =
                    kafka.prepareUpdate(id, batch.isControlBatch() ? AppendOrigin.COORDINATOR : AppendOrigin.CLIENT);
            var completed = update.append(batch, Optional.empty(), (short) version);
            if (batch.isTransactional()) {
                kafka.clearVerificationStateEntry(id);
            }
            kafka.update(update);
            kafka.updateMapEndOffset(batch.nextOffset());
            if (completed.isEmpty()) {
                return "accepted";
            }
            long stable = kafka.lastStableOffset(completed.get());
            kafka.completeTxn(completed.get());
            kafka.onHighWatermarkUpdated(batch.nextOffset());
            return ended(
                    completed.get().isAborted(),
                    completed.get().firstOffset(),
                    completed.get().lastOffset(),
                    stable);
        } catch (ApiException e) {
            return "refused with " + Errors.forException(e);
        }
    }

    private static String ended(boolean aborted, long first, long last, long stable) {
        return (aborted ? "aborted" : "committed") + " from " + first + " to " + last + ", stable up to " + stable;
    }

    private String byMillrace(ByteBuffer batch, int version) {
        long id = RecordBatchFormat.producerId(batch, 0);
        ProducerCheckResult result = RecordBatchFormat.isControl(batch, 0)
                ? millrace.checkMarker(batch, 0, version, Long.MAX_VALUE)
                : millrace.check(batch, 0, null, verified.get(id), true);
        return switch (result) {
            case ProducerCheckResult.Accepted accepted -> apply(batch);
            case ProducerCheckResult.Duplicate known -> "duplicate";
            case ProducerCheckResult.Refused refused -> "refused with " + refused.error();
        };
    }

    private String apply(ByteBuffer batch) {
        TransactionChange change = millrace.apply(batch, 0, RecordBatchFormat.maxTimestamp(batch, 0));
        nextOffset = RecordBatchFormat.lastOffset(batch, 0) + 1;
        return change instanceof TransactionChange.Ended ended
                ? ended(!ended.committed(), ended.firstOffset(), ended.lastOffset(), ended.lastStableOffset())
                : "accepted";
    }

    /** Each side continues from the other's snapshot. A restart loses pending verifications. */
    private void exchangeSnapshots() throws Exception {
        Path file = directory.resolve("%020d.snapshot".formatted(nextOffset));
        Files.write(file, ProducerSnapshot.write(millrace).array());
        var read = ProducerStateManager.readSnapshot(file.toFile());
        Files.delete(file);
        ProducerStateManager.writeSnapshot(file.toFile(), kafka.activeProducers(), false);
        millrace = new ProducerStates(1_000);
        assertThat(ProducerSnapshot.read(ByteBuffer.wrap(Files.readAllBytes(file)), millrace))
                .isTrue();
        kafka = kafka(directory);
        read.forEach(kafka::loadProducerEntry);
        verified.clear();
    }
}
