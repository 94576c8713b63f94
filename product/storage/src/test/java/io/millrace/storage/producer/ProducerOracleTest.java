package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.Batches;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the checks of idempotent producers with Kafka's ProducerStateManager. */
class ProducerOracleTest {
    private static final int EXPIRATION_MS = 5_000;

    private final Path directory;
    private ProducerStates millrace = new ProducerStates(1_000);
    private ProducerStateManager kafka;
    private long nextOffset;

    ProducerOracleTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        this.kafka = kafka(directory);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void acceptsAndRejectsTheSameBatchesAsKafka(long seed) throws Exception {
        Random random = new Random(seed);
        int duplicates = 0;
        int refusals = 0;
        for (int i = 0; i < 3_000; i++) {
            ByteBuffer batch = batch(random, i);
            String expected = byKafka(batch);
            String actual = byMillrace(batch);
            assertThat(actual).as("seed %d, step %d", seed, i).isEqualTo(expected);
            duplicates += expected.startsWith("duplicate") ? 1 : 0;
            refusals += expected.startsWith("refused") ? 1 : 0;
            if (random.nextInt(200) == 0) {
                millrace.expire(i, EXPIRATION_MS / 10);
                kafka.removeExpiredProducers(i + EXPIRATION_MS - EXPIRATION_MS / 10);
            }
            if (random.nextInt(500) == 0) {
                exchangeSnapshots();
            }
        }
        assertThat(duplicates).isPositive();
        assertThat(refusals).isPositive();
    }

    private static ProducerStateManager kafka(Path directory) throws Exception {
        return new ProducerStateManager(
                new TopicPartition("t", 0),
                directory.toFile(),
                60_000,
                new ProducerStateManagerConfig(EXPIRATION_MS, false),
                Time.SYSTEM);
    }

    /** Makes mostly the producer's next batch. Others are old, too far ahead, of another epoch, or start the sequences again. */
    private ByteBuffer batch(Random random, int step) {
        long id = random.nextInt(5);
        Optional<ProducerStateEntry> entry = kafka.lastEntry(id);
        int count = 1 + random.nextInt(3);
        int epoch = entry.map(ProducerStateEntry::producerEpoch).orElse((short) 0);
        int sequence = entry.filter(e -> !e.batchMetadata().isEmpty())
                .map(e -> last(e).lastSeq())
                .map(last -> last == Integer.MAX_VALUE ? 0 : last + 1)
                .orElse(random.nextBoolean() ? 0 : Integer.MAX_VALUE - random.nextInt(6));
        switch (random.nextInt(12)) {
            case 0 -> epoch += 1;
            case 1 -> {
                epoch += 1;
                sequence = 0;
            }
            case 2 -> epoch = Math.max(0, epoch - 1);
            case 3 -> sequence = sequence > Integer.MAX_VALUE - 2 ? 1 : sequence + 1 + random.nextInt(2);
            case 4, 5 -> {
                int kept = entry.map(e -> e.batchMetadata().size()).orElse(0);
                if (kept > 0) {
                    BatchMetadata old = entry.get().batchMetadata().stream()
                            .skip(random.nextInt(kept))
                            .findFirst()
                            .orElseThrow();
                    sequence = old.firstSeq();
                    count = old.offsetDelta() + 1;
                }
            }
            default -> {}
        }
        String[] values = new String[count];
        Arrays.fill(values, "v");
        return Batches.idempotent(id, epoch, sequence, step, values);
    }

    private static BatchMetadata last(ProducerStateEntry entry) {
        return entry.batchMetadata().stream().reduce((first, second) -> second).orElseThrow();
    }

    private String byKafka(ByteBuffer bytes) {
        RecordBatchFormat.assign(bytes, 0, nextOffset, 0);
        RecordBatch batch = MemoryRecords.readableRecords(bytes.duplicate())
                .batches()
                .iterator()
                .next();
        Optional<ProducerStateEntry> known = kafka.lastEntry(batch.producerId());
        if (known.isPresent() && known.get().producerEpoch() == batch.producerEpoch()) {
            for (BatchMetadata old : known.get().batchMetadata()) {
                if (old.firstSeq() == batch.baseSequence() && old.lastSeq() == batch.lastSequence()) {
                    return "duplicate of " + old.firstOffset() + " to " + old.lastOffset();
                }
            }
        }
        try {
            var update = kafka.prepareUpdate(batch.producerId(), AppendOrigin.CLIENT);
            update.append(batch, Optional.empty());
            kafka.update(update);
            kafka.updateMapEndOffset(batch.nextOffset());
            return "accepted";
        } catch (ApiException e) {
            return "refused with " + Errors.forException(e);
        }
    }

    private String byMillrace(ByteBuffer batch) {
        return switch (millrace.check(batch, 0, null, null, true)) {
            case ProducerCheckResult.Accepted accepted -> {
                millrace.apply(batch, 0, RecordBatchFormat.maxTimestamp(batch, 0));
                nextOffset = RecordBatchFormat.lastOffset(batch, 0) + 1;
                yield "accepted";
            }
            case ProducerCheckResult.Duplicate known ->
                "duplicate of " + known.baseOffset() + " to " + known.lastOffset();
            case ProducerCheckResult.Refused refused -> "refused with " + refused.error();
        };
    }

    /** Each side continues from the other's snapshot. Kafka's has one batch for each producer. */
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
    }

    @Test
    void keepsFiveBatchesInASnapshot() {
        for (int i = 0; i < 7; i++) {
            ByteBuffer batch = Batches.idempotent(1, 0, i, 1, "v");
            RecordBatchFormat.assign(batch, 0, i, 0);
            millrace.apply(batch, 0, 1);
        }

        ProducerStates restored = new ProducerStates(1_000);
        assertThat(ProducerSnapshot.read(ProducerSnapshot.write(millrace), restored))
                .isTrue();

        for (int i = 2; i < 7; i++) {
            assertThat(restored.check(Batches.idempotent(1, 0, i, 1, "v"), 0, null, null, true))
                    .isEqualTo(new ProducerCheckResult.Duplicate(i, i, 1));
        }
        assertThat(restored.check(Batches.idempotent(1, 0, 1, 1, "v"), 0, null, null, true))
                .isInstanceOf(ProducerCheckResult.Refused.class);
    }

    @Test
    void rejectsADamagedSnapshot() {
        millrace.apply(Batches.idempotent(1, 0, 0, 1, "v"), 0, 1);
        ByteBuffer snapshot = ProducerSnapshot.write(millrace);
        for (int at = 0; at < snapshot.limit(); at++) {
            ByteBuffer damaged = ByteBuffer.allocate(snapshot.limit())
                    .put(snapshot.duplicate())
                    .flip();
            damaged.put(at, (byte) (damaged.get(at) ^ 4));
            assertThat(ProducerSnapshot.read(damaged, new ProducerStates(10)))
                    .as("byte %d", at)
                    .isFalse();
        }
    }

    @Test
    void removesTheProducerThatWasIdleLongestAboveTheLimit() {
        millrace = new ProducerStates(2);
        for (long id : new long[] {1, 2, 1, 3}) {
            millrace.apply(Batches.idempotent(id, 0, 0, 1, "v"), 0, 1);
        }

        assertThat(millrace.count()).isEqualTo(2);
        assertThat(millrace.check(Batches.idempotent(2, 0, 99, 1, "v"), 0, null, null, true))
                .isEqualTo(new ProducerCheckResult.Accepted());
        assertThat(millrace.check(Batches.idempotent(1, 0, 99, 1, "v"), 0, null, null, true))
                .isInstanceOf(ProducerCheckResult.Refused.class);
    }

    @Test
    void keepsProducersWithAnOpenTransaction() {
        ByteBuffer data = Batches.transactional(9, 0, "v", "w");
        RecordBatchFormat.assign(data, 0, 40, 0);

        millrace.apply(data, 0, 1);

        assertThat(millrace.openTransactions()).containsExactly(40L);
        millrace.expire(Long.MAX_VALUE / 2, 1);
        assertThat(millrace.count()).isEqualTo(1);
    }
}
