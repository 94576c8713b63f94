package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.cli.command.ExitCode;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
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

@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MigrateCommandTest {
    private FetchProxy proxy;
    private LocalCluster source;
    private LocalCluster target;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        proxy = new FetchProxy();
        source = new LocalCluster(
                data.resolve("source"),
                Map.of(
                        "advertised.listeners", "PLAINTEXT://" + proxy.address(),
                        "min.insync.replicas", "2",
                        "log.message.timestamp.after.max.ms", "999999999",
                        "log.roll.hours", "1",
                        "durability", "memory"));
        proxy.forwardTo(source.bootstrap());
        target = new LocalCluster(data.resolve("target"), Map.of());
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

    private String migrate(int exitCode, String options) {
        return target.run(exitCode, "migrate --once --from " + source.bootstrap() + ' ' + options);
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
        source.run("topic create slow --config cleanup.policy=compact");
        source.produce("slow", "a", "b");
        var empty = new AtomicInteger(6);
        proxy.changeRecords(records -> empty.getAndDecrement() > 0 ? MemoryRecords.EMPTY : records);

        assertThat(migrate(ExitCode.DONE, "--topic slow --verify")).contains("Ready to switch");

        assertThat(target.read("slow")).containsExactly("0:a", "1:b");
    }

    @Test
    void copiesALogWhoseLastBatchCompactionHasRemoved() throws Exception {
        source.run("topic create ended --config cleanup.policy=compact");
        source.produce("ended", "a");
        source.appendGap("ended", 1, 5);
        hideOffset(1);

        assertThat(migrate(ExitCode.DONE, "--topic ended --verify")).contains("Ready to switch");

        target.produce("ended", "b");
        assertThat(target.read("ended")).containsExactly("0:a", "5:b");
    }

    @Test
    void verificationFindsAKeyThatWasNotCopied() throws Exception {
        source.run("topic create holed --config cleanup.policy=compact");
        source.produce("holed", "a", "b", "c");
        hideOffset(1);
        migrate(ExitCode.DONE, "--topic holed");
        forwardUnchanged();

        assertThat(migrate(ExitCode.FAILED, "--topic holed --verify"))
                .contains("it lacks offset 1, the latest record of its key");
    }

    @Test
    void skipsTheBatchesWithWhichRedpandaBeginsTransactions() throws Exception {
        source.produce("fenced", "first fence", "a", "second fence", "b");
        changeBatches(batch -> batch.getLong(0) % 2 == 0 ? fence(batch.getLong(0), 1 + 500 * batch.getLong(0)) : batch);

        assertThat(migrate(ExitCode.DONE, "--topic fenced --verify")).contains("Ready to switch");

        assertThat(target.read("fenced")).containsExactly("1:a", "3:b");
        assertThat(target.run("consume fenced --until-end")).isEqualTo("a\nb\n");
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
        source.run("topic create heir");

        assertThat(migrate(ExitCode.DONE, "--topic heir")).contains("inherit durability=memory");

        assertThat(target.run("config list --topic heir"))
                .containsPattern("min.insync.replicas\\s+2")
                .containsPattern("message.timestamp.after.max.ms\\s+999999999")
                .containsPattern("segment.ms\\s+3600000")
                .doesNotContain("durability", "retention.ms");
    }

    @Test
    void isNotReadyWhileTheTargetRejectsASetting() {
        // Each thread needs 1 MB.
        target.run("config set log.cleaner.dedupe.buffer.size=1048576");
        source.run("config set log.cleaner.threads=2");
        source.run("config set log.cleaner.threads=4");

        assertThat(migrate(ExitCode.FAILED, "--exclude *"))
                .contains("The target rejects 1 of the settings (log.cleaner.threads=4", "Not ready to switch");
        assertThat(migrate(ExitCode.DONE, "--exclude * --allow-incomplete --json"))
                .contains("\"omissions\":[\"The target rejects", "\"readyToSwitch\":true");
    }

    @Test
    void asksTheTokenEndpointsThatTheUsersFilesName(@TempDir Path directory) throws Exception {
        List<String> asked = new CopyOnWriteArrayList<>();
        HttpServer provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/", exchange -> {
            asked.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(401, -1);
            exchange.close();
        });
        provider.start();
        try {
            String settings = """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=OAUTHBEARER
                sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
                sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
                sasl.oauthbearer.client.credentials.client.id=app
                sasl.oauthbearer.client.credentials.client.secret=secret
                sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:\
                """ + provider.getAddress().getPort();

            migrate(ExitCode.FAILED, "--from-config " + Files.writeString(directory.resolve("old"), settings + "/old"));
            target.run(
                    ExitCode.FAILED,
                    "topic list --client-config " + Files.writeString(directory.resolve("new"), settings + "/new"));

            assertThat(asked).contains("/old", "/new");
        } finally {
            provider.stop(0);
        }
    }
}
