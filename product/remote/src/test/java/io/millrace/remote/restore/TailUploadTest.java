package io.millrace.remote.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.remote.store.MemoryObjectStore;
import io.millrace.remote.upload.CopyQuota;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.partition.RelocatableLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetMovedToTieredStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TailUploadTest {
    private static final PointKeys KEYS = new PointKeys(new Uuid(1, 1));

    private final MemoryObjectStore objects = new MemoryObjectStore(() -> 0);
    private final SimStore logs = new SimStore("/data");
    private final PartitionLog log = logs.log(0, TestConfigs.segmentBytes(1_000));
    private SavedPartition saved = SavedPartition.empty(log.partition());
    private long uploadedBytes;
    private CopyQuota quota = new CopyQuota(() -> Long.MAX_VALUE, () -> 0);

    TailUploadTest() throws IOException {}

    private void append(String... values) {
        for (String value : values) {
            logs.append(log, Batches.batch(1, value));
        }
    }

    private void save(PartitionLog source, long end, TailUpload.RemoteChunks remote) throws IOException {
        PackWriter packs = new PackWriter(objects, KEYS, 1, Runnable::run, bytes -> quota.limit(bytes, () -> false));
        saved = new TailUpload(packs, Set.of(), remote, () -> false).save(saved, TailUpload.Cut.of(source, end));
        uploadedBytes += packs.finish();
    }

    private void save() throws IOException {
        save(log, log.end().offset(), (_, _) -> List.of());
    }

    private List<String> savedValues() throws IOException {
        List<String> values = new ArrayList<>();
        for (TailChunk chunk : saved.chunks()) {
            Batches.records(chunk.bytes().read(objects)).stream()
                    .filter(record -> record.offset() >= Math.max(chunk.startOffset(), saved.tailOffset())
                            && record.offset() < chunk.endOffset())
                    .forEach(record -> values.add(record.value()));
        }
        return values;
    }

    /** Returns the log with another result of one method. */
    private PartitionLog logWith(String method, Supplier<Object> result) {
        return (PartitionLog) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionLog.class},
                (_, called, arguments) ->
                        called.getName().equals(method) ? result.get() : called.invoke(log, arguments));
    }

    @Test
    void uploadsOnlyNewRecordsBeforeTheCut() throws IOException {
        append("a", "b", "c");
        save(log, 2, (_, _) -> List.of());
        assertThat(savedValues()).containsExactly("a", "b");

        save();
        save();

        assertThat(savedValues()).containsExactly("a", "b", "c");
        assertThat(objects.keys()).hasSize(2);
        assertThat(uploadedBytes).isEqualTo(log.sizeInBytes() + 2 * PointFormatV1.PACK_HEADER_BYTES);
    }

    @Test
    void manyPointsLeaveFewChunksAndRepeatLittle() throws IOException {
        List<String> values =
                IntStream.range(0, 500).mapToObj(Integer::toString).toList();
        for (String value : values) {
            append(value);
            save();
            assertThat(saved.chunks()).hasSizeLessThanOrEqualTo(14);
        }

        assertThat(savedValues()).isEqualTo(values);
        assertThat(uploadedBytes).isLessThan(7 * log.sizeInBytes());
    }

    @Test
    void manyPartitionsShareOneObject() throws IOException {
        PackWriter packs = new PackWriter(objects, KEYS, 1, Runnable::run, bytes -> quota.limit(bytes, () -> false));
        TailUpload upload = new TailUpload(packs, Set.of(), (_, _) -> List.of(), () -> false);
        for (int index = 1; index <= 100; index++) {
            PartitionLog each = logs.log(index, TestConfigs.memory());
            logs.append(each, Batches.batch(1, "a"));
            assertThat(upload.save(SavedPartition.empty(each.partition()), TailUpload.Cut.of(each, 1))
                            .chunks())
                    .hasSize(1);
        }
        packs.finish();

        assertThat(objects.keys()).hasSize(1);
    }

    @Test
    void replacesTheChunksOfATruncatedLog() throws IOException {
        append("a", "lost");
        save();
        var _ = log.truncate(1);
        logs.runWorkers();
        log.fence(5);
        log.append(LogAppend.of(
                Batches.batch(1, "b"), 5, LogAppend.Origin.CLIENT, TransactionVerificationState.NONE, _ -> {}));
        logs.runWorkers();

        save();

        assertThat(savedValues()).containsExactly("a", "b");
    }

    @Test
    void leavesOutDeletedRecords() throws IOException {
        append("a");
        save();
        append("b", "c");
        var _ = log.advanceStart(2);
        logs.runWorkers();

        save();

        assertThat(saved.startOffset()).isEqualTo(2);
        assertThat(saved.chunks()).hasSize(1);
        assertThat(savedValues()).containsExactly("c");
    }

    @Test
    void refersToTheRemoteBlocksOfRecordsThatWereEvictedMeanwhile() throws IOException {
        append("a", "b", "behind the cut");
        save();
        List<TailChunk> blocks = saved.chunks();
        saved = SavedPartition.empty(log.partition());
        PartitionLog evicted = logWith("read", () -> {
            throw new OffsetMovedToTieredStorageException("evicted");
        });

        Iterator<List<TailChunk>> lookups =
                List.of(List.<TailChunk>of(), blocks).iterator();

        save(evicted, 2, (_, _) -> lookups.next());

        assertThat(savedValues()).containsExactly("a", "b");
        assertThat(objects.keys()).hasSize(1);
    }

    @Test
    void refersToUploadedSegmentsEvenIfTheirRecordsAreLocal() throws IOException {
        append("a", "b");
        save();
        List<TailChunk> blocks = saved.chunks();
        saved = SavedPartition.empty(log.partition());
        append("c");

        save(log, 3, (_, offset) -> offset < 2 ? blocks : List.of());

        assertThat(savedValues()).containsExactly("a", "b", "c");
        assertThat(saved.chunks()).hasSize(2).startsWith(blocks.getFirst());
    }

    /** The second of three batches changes. */
    @ParameterizedTest
    @CsvSource({"16, 0", "7, 0", "7, 1", "3, 0", "30, 0"})
    void savesNoDamagedBatchEvenIfItsChecksumMatches(int position, int bit) throws IOException {
        append("a", "b", "c");
        logs.disk().flipBit(firstSegment(log), (int) log.sizeInBytes() / 3 + position, bit);

        assertThatThrownBy(this::save).isInstanceOf(ApiException.class);
        assertThat(saved.chunks()).isEmpty();
    }

    /** A read ends at the end of a segment, before a batch that does not fit, or behind one that is too large. */
    @ParameterizedTest
    @CsvSource({"1000, 600", "100000000, 3000000", "100000000, 5000000"})
    void savesNoRaisedOffsetAtTheEndOfARead(int segmentBytes, int batchBytes) throws IOException {
        PartitionLog raised = logs.log(1, TestConfigs.maxMessageBytes(segmentBytes, segmentBytes));
        logs.append(raised, Batches.sized(1, batchBytes));
        logs.append(raised, Batches.batch(1, "a".repeat(batchBytes), "b", "c"));
        saved = SavedPartition.empty(raised.partition());
        logs.disk().flipBit(firstSegment(raised), Long.BYTES - 1, 0);

        assertThatThrownBy(() -> save(raised, 4, (_, _) -> List.of())).isInstanceOf(CorruptRecordException.class);
    }

    private static Path firstSegment(PartitionLog log) {
        return ((RelocatableLog) log).current().state().segments().get(0).log().path();
    }

    @Test
    void waitsForTheCopyQuota() throws IOException {
        quota = new CopyQuota(() -> 10_000, () -> 0);
        quota.limit(new ByteArrayInputStream(new byte[500]), () -> false).readAllBytes(); // uses up the burst
        append("a", "b");

        save();

        assertThat(quota.waitedMs()).isPositive().isEqualTo(uploadedBytes / 10);
    }

    /** If the transaction commits behind the cut, its records replace older ones, and a restore aborts it. */
    @Test
    void failsIfCompactionHasPassedATransactionThatWasOpenAtTheCut() {
        append("a");
        logs.append(log, Batches.transactional(7, 0, "open"));
        append("b");

        assertThatThrownBy(() -> save(logWith("compactedTo", () -> 2L), 3, (_, _) -> List.of()))
                .hasMessageContaining("compaction");
    }

    @Test
    void failsIfCompactionHasPassedTheCut() {
        append("a", "b");

        assertThatThrownBy(() -> save(logWith("compactedTo", () -> 2L), 1, (_, _) -> List.of()))
                .hasMessageContaining("compaction");
    }
}
