package io.millrace.migration.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.migration.MigrationBroker;
import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies logs that are hard to get from a real source into a real broker. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartitionCopyTest {
    private static final BatchProgress IGNORED = (_, _) -> {};

    private MigrationBroker target;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        target = new MigrationBroker(data, Map.of("log.retention.ms", "-1"));
    }

    @AfterAll
    void stop() {
        target.close();
    }

    private record FixedLog(long start, List<MemoryRecords> batches) implements BatchSource {
        @Override
        public List<ByteBuffer> read(PartitionRange range) {
            return RawBatches.split(
                    RawBatches.join(batches.stream().map(MemoryRecords::buffer).toList()), range);
        }

        @Override
        public long startOffset(TopicPartition partition) {
            return start;
        }

        @Override
        public long endOffset(TopicPartition partition) {
            return batches.getLast().lastBatch().orElseThrow().nextOffset();
        }
    }

    private static SimpleRecord record(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return new SimpleRecord(1000, bytes, bytes);
    }

    private static MemoryRecords at(long offset, String value) {
        return MemoryRecords.withRecords(offset, Compression.NONE, record(value));
    }

    private PartitionRange create(String topic, long end) {
        target.create(topic, 1, Map.of());
        return new PartitionRange(new TopicPartition(topic, 0), 0, end, false);
    }

    private void copy(FixedLog source, PartitionRange range) {
        new PartitionCopy(source, target.logs(), range, target.logs().endOffset(range.partition()))
                .copy(range, 0, IGNORED);
    }

    @Test
    void keepsOffsetsAcrossGapsThatAreLargerThanASegment() throws Exception {
        copy(
                new FixedLog(0, List.of(at(5_000_000_000L, "a"), at(9_000_000_000L, "b"))),
                create("wide", 9_000_000_005L));
        target.produce("wide", "c");

        assertThat(target.read("wide")).containsExactly("5000000000:a", "9000000000:b", "9000000005:c");
    }

    @Test
    void fetchInAGapOfACompactedLogBeginsWithRecords() {
        var source = new FixedLog(
                0,
                List.of(
                        at(2, "a"),
                        MemoryRecords.withIdempotentRecords(
                                500, Compression.zstd().build(), 7, (short) 0, 1, 0, record("b"), record("c")),
                        MemoryRecords.withTransactionalRecords(
                                600, Compression.NONE, 8, (short) 0, 0, 0, record("aborted")),
                        MemoryRecords.readableRecords(RawBatches.abortMarker(700, 8, (short) 0)),
                        at(5_000_000_000L, "d")));
        var range = new PartitionRange(create("gaps", 0).partition(), 0, 5_000_000_001L, true);

        copy(source, range.until(502));
        copy(source, range);

        assertThat(target.logs().read(range.until(601)))
                .extracting(batch -> RecordBatchFormat.recordCount(batch, 0))
                .containsExactly(1, 2, 1);
        assertThat(target.read("gaps")).containsExactly("2:a", "500:b", "501:c", "5000000000:d");
        assertThat(new LogComparison(source, target.logs()).compare(range, IGNORED))
                .isEqualTo(5);
    }

    @Test
    void convertsOldMessageFormats() {
        var v0 = MemoryRecords.withRecords(RecordBatch.MAGIC_VALUE_V0, 1, Compression.NONE, record("a"));
        var v1 = MemoryRecords.withRecords(
                RecordBatch.MAGIC_VALUE_V1, 4, Compression.gzip().build(), record("b"), record("c"));

        copy(new FixedLog(0, List.of(v0, v1)), create("old", 6));

        assertThat(target.read("old")).containsExactly("1:a", "4:b", "5:c");
    }

    @Test
    void continuesAfterAnAppendWhoseResponseWasLost() {
        var source = new FixedLog(0, List.of(at(0, "a"), at(1, "b")));
        PartitionRange range = create("retried", 2);
        var unaware = new PartitionCopy(source, target.logs(), range, 0);
        copy(source, range.until(1));

        unaware.copy(range, 0, IGNORED);

        assertThat(target.read("retried")).containsExactly("0:a", "1:b");
    }

    @Test
    void endsTransactionsWhoseMarkersTheSourceHasDeleted() {
        PartitionRange range = create("purged", 6);
        copy(
                new FixedLog(
                        0,
                        List.of(MemoryRecords.withTransactionalRecords(
                                Compression.NONE, 3, (short) 0, 0, record("a")))),
                range.until(1));

        copy(new FixedLog(5, List.of(at(5, "b"))), range.from(5));

        assertThat(target.logs().openImportedTransactions(List.of(range.partition())))
                .isEmpty();
        assertThat(target.read("purged")).containsExactly("5:b");
    }

    @Test
    void comparisonFindsChangedMissingAndAdditionalRecords() {
        var range = new PartitionRange(new TopicPartition("t", 0), 0, 2, false);
        var compacted = new PartitionRange(range.partition(), 0, 2, true);
        var both = new FixedLog(0, List.of(at(0, "a"), at(1, "b")));
        var last = new FixedLog(0, List.of(at(1, "b")));
        var changed = new LogComparison(both, new FixedLog(0, List.of(at(0, "a"), at(1, "x"))));

        assertThatThrownBy(() -> changed.compare(range, IGNORED)).hasMessageContaining("other records at offset 1");
        assertThatThrownBy(() -> changed.compare(compacted, IGNORED))
                .hasMessageContaining("another record at offset 1");
        assertThatThrownBy(() -> new LogComparison(both, last).compare(range, IGNORED))
                .hasMessageContaining("lacks offset 0");
        assertThatThrownBy(() -> new LogComparison(last, both).compare(range, IGNORED))
                .hasMessageContaining("no record at offset 0");
        assertThat(new LogComparison(last, both).compare(compacted, IGNORED)).isEqualTo(1);
    }

    @Test
    void needsThePermissionToAlterTheCluster(@TempDir Path data) throws Exception {
        try (var guarded = new MigrationBroker(
                data, Map.of("super.users", "User:admin", "allow.everyone.if.no.acl.found", "true"))) {
            guarded.create("t", 1, Map.of());
            var cluster = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
            var others = new AccessControlEntry("User:ops", "*", AclOperation.ALTER, AclPermissionType.ALLOW);
            guarded.logs()
                    .admin()
                    .createAcls(List.of(new AclBinding(cluster, others)))
                    .all()
                    .get();
            guarded.produce("t", "a");

            assertThatThrownBy(() -> guarded.logs()
                            .append(new TopicPartition("t", 0), at(1, "b").buffer()))
                    .isInstanceOf(ClusterAuthorizationException.class);
            assertThat(guarded.read("t")).containsExactly("0:a");
        }
    }

    private PartitionRange compacted(String topic, long end) {
        return new PartitionRange(create(topic, end).partition(), 0, end, true);
    }

    @Test
    void stopsBeforeTheGapThatHidesATombstone() {
        PartitionRange range = compacted("erased", 4);
        copy(new FixedLog(0, List.of(at(0, "ann"), at(1, "bob"))), range.until(2));
        var later = new FixedLog(0, List.of(at(1, "bob"), at(3, "cy")));

        assertThatThrownBy(() -> copy(later, range))
                .hasMessageContaining("a key at offset 0 that the source has deleted");
        assertThat(target.logs().endOffset(range.partition())).isEqualTo(2);
    }

    @Test
    void continuesIfCompactionHasOnlyReplacedRecords() {
        PartitionRange range = compacted("replaced", 4);
        copy(new FixedLog(0, List.of(at(0, "ann"), at(1, "bob"))), range.until(2));

        copy(new FixedLog(0, List.of(at(1, "bob"), at(3, "ann"))), range);

        assertThat(target.read("replaced")).containsExactly("0:ann", "1:bob", "3:ann");
    }

    @Test
    void stopsOnlyIfTheSourceHasCompactedAnOpenTransactionAway() {
        PartitionRange range = compacted("undecided", 5);
        var open = MemoryRecords.withTransactionalRecords(Compression.NONE, 3, (short) 0, 0, record("aborted"));
        var marker = MemoryRecords.readableRecords(RawBatches.abortMarker(3, 3, (short) 0));
        copy(new FixedLog(0, List.of(open, at(1, "a"))), range.until(2));

        assertThatThrownBy(() -> copy(new FixedLog(0, List.of(at(1, "a"), at(4, "b"))), range))
                .hasMessageContaining("compacted the transaction at offset 0");
        copy(new FixedLog(0, List.of(open, at(1, "a"), marker, at(4, "b"))), range);
        assertThat(target.read("undecided")).containsExactly("1:a", "4:b");
    }
}
