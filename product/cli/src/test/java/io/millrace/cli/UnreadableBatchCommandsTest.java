package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.client.RequestRetries;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each topic has a readable record, two batches at the offsets 1 to 4 that Java consumers cannot read, and another readable record. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnreadableBatchCommandsTest {
    private static final int LZ4_FLAGS = RecordBatchFormat.RECORDS + 4;
    private static final byte LINKED_BLOCKS = 0x40;

    private BrokerServer broker;
    private InProcessCommands commands;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        broker = InProcessCommands.broker(
                data,
                Map.of(
                        "group.share.min.heartbeat.interval.ms",
                        "200",
                        "group.share.heartbeat.interval.ms",
                        "200",
                        "log.cleaner.backoff.ms",
                        "200"));
        commands = InProcessCommands.of(broker);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private static ClusterLogs logs(BrokerServer server) {
        return new ClusterLogs(Map.of("bootstrap.servers", InProcessCommands.address(server)));
    }

    private static ByteBuffer batch(long offset, String... values) {
        SimpleRecord[] records = Stream.of(values)
                .map(value -> new SimpleRecord(System.currentTimeMillis(), value.getBytes(UTF_8)))
                .toArray(SimpleRecord[]::new);
        return MemoryRecords.withRecords(offset, Compression.lz4().build(), records)
                .buffer();
    }

    private static ByteBuffer unreadable(long offset) {
        ByteBuffer batch = batch(offset, "a", "b").put(LZ4_FLAGS, LINKED_BLOCKS);
        return batch.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(batch, 0));
    }

    /** Only an import can store such batches. */
    private void fill(String topic) {
        commands.run("topic create " + topic + " --partitions 1");
        ByteBuffer batches =
                RawBatches.join(List.of(batch(0, "first"), unreadable(1), unreadable(3), batch(5, "last")));
        try (var logs = logs(broker)) {
            assertThat(RequestRetries.call(() -> logs.append(new TopicPartition(topic, 0), batches)))
                    .isTrue();
        }
    }

    @Test
    void consumeNamesTheOffsetsAndItsAdviceGetsPastThem(@TempDir Path directory) throws IOException {
        fill("orders");

        assertThat(commands.run(ExitCode.FAILED, "consume orders --until-end --group billing"))
                .startsWith("first\n")
                .contains(
                        "orders-0 at offsets 1 to 4",
                        "Dependent block stream is unsupported",
                        "'millrace consume orders --partition 0 --from 5'",
                        "the line orders,0,5 to a file");

        assertThat(commands.run("consume orders --partition 0 --from 5 --until-end"))
                .isEqualTo("last\n");
        Path offsets = Files.writeString(directory.resolve("offsets.csv"), "orders,0,5\n");
        commands.run("group reset billing --from-file " + offsets);
        assertThat(commands.run("consume orders --until-end --group billing")).isEqualTo("last\n");
    }

    @Test
    void memberOfAShareGroupRefersToVerify() {
        fill("jobs");

        assertThat(commands.run(ExitCode.FAILED, "consume jobs --share workers --from beginning --count 6"))
                .contains("A record batch cannot be read: Dependent block stream", "'millrace cluster verify'");
    }

    @Test
    void verifyNamesTheOffsetsButFindsNoDamage() {
        fill("ledger");

        assertThat(commands.run(ExitCode.FAILED, "cluster verify --topic ledger"))
                .contains("ledger-0 at offsets 1 to 4", "--from 5", "Ranges that Java consumers cannot read: 1.");
        assertThat(commands.run(ExitCode.FAILED, "cluster verify --topic ledger --json"))
                .contains(
                        "\"damagedRanges\":0,",
                        "{\"type\":\"unreadable\",\"topic\":\"ledger\",\"partition\":0,\"firstOffset\":1,\"lastOffset\":4,");
        assertThat(commands.run("topic give-up ledger --execute")).contains("No damaged records are known");

        commands.run("config set cleanup.policy=compact --topic ledger");
        assertThat(commands.run(ExitCode.FAILED, "topic purge ledger")).contains("cleanup.policy=compact,delete");
        commands.run("config set cleanup.policy=compact,delete retention.ms=-1 retention.bytes=-1 --topic ledger");
        commands.run("topic purge ledger");
        assertThat(commands.run("cluster verify --topic ledger")).contains("All records are intact.");
    }

    @Test
    void doctorNamesALogThatCannotBeCompacted(@TempDir Path directory) throws IOException {
        fill("accounts");
        commands.run("config set cleanup.policy=compact segment.ms=1 --topic accounts");
        commands.run(
                "produce accounts --key-separator : --file " + Files.writeString(directory.resolve("line"), "k:v\n"));

        InProcessCommands.eventually(
                () -> assertThat(commands.run("doctor")).contains("Logs cannot be compacted", "accounts-0"));
    }

    @Test
    void backupAndRestoreKeepTheBatches(@TempDir Path directory) throws IOException {
        fill("saved");
        Path backup = directory.resolve("backup");
        commands.run("backup " + backup + " --topic saved");

        try (BrokerServer target = InProcessCommands.broker(directory.resolve("target"), Map.of())) {
            InProcessCommands.of(target).run("restore " + backup);

            assertThat(contents(target)).hasSize(4).isEqualTo(contents(broker));
        }
    }

    private static List<ByteBuffer> contents(BrokerServer server) {
        try (var logs = logs(server)) {
            return logs.read(new PartitionRange(new TopicPartition("saved", 0), 0, 6, false)).stream()
                    .map(batch -> batch.position(RecordBatchFormat.MAGIC))
                    .toList();
        }
    }
}
