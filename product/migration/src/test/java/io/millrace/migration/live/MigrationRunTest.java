package io.millrace.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.migration.MigrationBroker;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Migrates from a source whose fetch responses are those of other implementations of the protocol. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MigrationRunTest {
    private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");

    private FetchProxy proxy;
    private MigrationBroker source;
    private MigrationBroker target;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        proxy = new FetchProxy();
        source = new MigrationBroker(
                data.resolve("source"),
                Map.of(
                        "advertised.listeners", "PLAINTEXT://" + proxy.address(),
                        "min.insync.replicas", "2",
                        "log.message.timestamp.after.max.ms", "999999999",
                        "log.roll.hours", "1",
                        "durability", "memory"));
        proxy.forwardTo(source.bootstrap());
        target = new MigrationBroker(data.resolve("target"), Map.of());
    }

    @AfterAll
    void stop() throws IOException {
        source.close();
        target.close();
        proxy.close();
    }

    @BeforeEach
    void forwardUnchanged() {
        proxy.changeRecords(records -> records);
    }

    /** Returns the text and the warnings of a report that is no failure. */
    private String migrate(String topic, boolean verifiesAll) {
        TransferReport report = target.migrate(source, new TopicSelection(List.of(topic), List.of()), verifiesAll);
        String text = report.lines() + " " + report.fields().get("warnings");
        assertThat(report.hasFailed()).as(text).isFalse();
        return text;
    }

    /** Changes each batch. An empty buffer removes it. */
    private void changeBatches(UnaryOperator<ByteBuffer> change) {
        proxy.changeRecords(records -> {
            List<ByteBuffer> batches = new ArrayList<>();
            ByteBuffer all = records.buffer();
            for (int at = 0; at < all.limit(); at += RecordBatchFormat.sizeInBytes(all, at)) {
                batches.add(change.apply(all.slice(at, RecordBatchFormat.sizeInBytes(all, at))));
            }
            return MemoryRecords.readableRecords(RawBatches.join(batches));
        });
    }

    private void hideOffset(long offset) {
        changeBatches(batch -> batch.getLong(0) == offset ? ByteBuffer.allocate(0) : batch);
    }

    @Test
    void waitsForASourceThatAnswersFetchesWithoutRecords() throws Exception {
        source.create("slow", 1, COMPACTED);
        source.produce("slow", "a", "b");
        var empty = new AtomicInteger(6);
        proxy.changeRecords(records -> empty.getAndDecrement() > 0 ? MemoryRecords.EMPTY : records);

        assertThat(migrate("slow", true)).contains("Ready to switch");

        assertThat(target.read("slow")).containsExactly("0:a", "1:b");
    }

    @Test
    void copiesALogWhoseLastBatchCompactionHasRemoved() throws Exception {
        source.create("ended", 1, COMPACTED);
        source.produce("ended", "a");
        source.appendGap("ended", 1, 5);
        hideOffset(1);

        assertThat(migrate("ended", true)).contains("Ready to switch");

        target.produce("ended", "b");
        assertThat(target.read("ended")).containsExactly("0:a", "5:b");
    }

    @Test
    void verificationFindsAKeyThatWasNotCopied() throws Exception {
        source.create("holed", 1, COMPACTED);
        source.produce("holed", "a", "b", "c");
        hideOffset(1);
        migrate("holed", false);
        forwardUnchanged();

        assertThatThrownBy(() -> migrate("holed", true))
                .isInstanceOfSatisfying(
                        MigrationException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(MigrationException.Kind.FAILED))
                .hasMessageContaining("it lacks offset 1, the latest record of its key");
    }

    @Test
    void skipsTheBatchesWithWhichRedpandaBeginsTransactions() throws Exception {
        source.produce("fenced", "first fence", "a", "second fence", "b");
        changeBatches(batch -> batch.getLong(0) % 2 == 0 ? fence(batch.getLong(0), 1 + 500 * batch.getLong(0)) : batch);

        assertThat(migrate("fenced", true)).contains("Ready to switch");

        assertThat(target.read("fenced")).containsExactly("1:a", "3:b");
    }

    /** The key has Redpanda's batch type and the producer id, which makes it resemble an abort marker if the id is low. */
    private static ByteBuffer fence(long offset, long producerId) {
        byte[] key = ByteBuffer.allocate(9)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 10)
                .putLong(producerId)
                .array();
        ByteBuffer batch = MemoryRecords.withIdempotentRecords(
                        offset,
                        Compression.NONE,
                        producerId,
                        (short) 0,
                        0,
                        0,
                        new SimpleRecord(1000, key, new byte[21]))
                .buffer();
        batch.putShort(RecordBatchFormat.ATTRIBUTES, (short) 0x20);
        return batch.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(batch, 0));
    }

    @Test
    void makesInheritedDefaultsTopicSettingsWhereTheTargetHasOthers() {
        source.create("heir", 1, Map.of());

        assertThat(migrate("heir", false)).contains("inherit durability=memory");

        assertThat(target.ownConfig("heir"))
                .containsEntry("min.insync.replicas", "2")
                .containsEntry("message.timestamp.after.max.ms", "999999999")
                .containsEntry("segment.ms", "3600000")
                .doesNotContainKeys("durability", "retention.ms");
    }
}
