package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.print.JsonFormatter;
import io.millrace.cli.print.RecordFormatter;
import io.millrace.cli.print.TextFormatter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordFormatterTest {
    private static final byte[] NOT_UTF8 = {(byte) 0xc3, 0x28};

    @Test
    void textShowsOnlyTheValueByDefault() {
        var formatter = new TextFormatter(false, false, false, "\t");

        assertThat(format(formatter, consumed(bytes("k"), bytes("grüße"), List.of())))
                .isEqualTo("grüße");
        assertThat(format(formatter, consumed(null, null, List.of()))).isEqualTo("null");
        assertThat(format(formatter, consumed(null, NOT_UTF8, List.of()))).isEqualTo("base64:wyg=");
    }

    @Test
    void textShowsRequestedPartsBeforeTheValue() {
        var formatter = new TextFormatter(true, true, true, " -> ");
        List<Header> headers = List.of(new RecordHeader("a", bytes("1")), new RecordHeader("b", (byte[]) null));

        assertThat(format(formatter, consumed(bytes("k"), bytes("v"), headers)))
                .isEqualTo("2:7\t2026-01-31T12:00:00Z\ta=1,b=null\tk -> v");
    }

    @Test
    void jsonShowsAllPartsInOneLine() {
        List<Header> headers = List.of(new RecordHeader("a", bytes("1")));

        assertThat(format(new JsonFormatter(), consumed(bytes("k"), bytes("v\n\"w\""), headers)))
                .isEqualTo("{\"topic\":\"t\",\"partition\":2,\"offset\":7,\"timestamp\":1769860800000,\"key\":\"k\","
                        + "\"value\":\"v\\n\\\"w\\\"\",\"headers\":[{\"key\":\"a\",\"value\":\"1\"}]}");
    }

    @Test
    void parsesItsOwnJsonOutput() {
        long seed = Long.getLong("seed", 1);
        var random = new Random(seed);
        for (int round = 0; round < 500; round++) {
            ConsumerRecord<byte[], byte[]> consumed =
                    consumed(bytes(random), bytes(random), List.of(new RecordHeader("h" + round, bytes(random))));
            String line = format(new JsonFormatter(), consumed);
            ProducerRecord<byte[], byte[]> parsed =
                    new JsonRecordParser(new RecordDefaults("t", null, null, List.of())).parse(bytes(line));

            assertThat(parsed.key()).as("seed %d: %s", seed, line).isEqualTo(consumed.key());
            assertThat(parsed.value()).as("seed %d: %s", seed, line).isEqualTo(consumed.value());
            assertThat(parsed.headers()).as("seed %d: %s", seed, line).isEqualTo(consumed.headers());
            assertThat(parsed.timestamp()).isEqualTo(consumed.timestamp());
            assertThat(parsed.partition()).isEqualTo(consumed.partition());
        }
    }

    @Test
    void writesLargeValuesInPiecesWithTheSameResult() {
        String text = "aü€\uD83D\uDE00\"".repeat(10_000);
        byte[] binary = Arrays.copyOf(bytes(text), bytes(text).length - 2);
        var parser = new JsonRecordParser(new RecordDefaults("t", null, null, List.of()));

        assertThat(format(new TextFormatter(false, false, true, " "), consumed(bytes(text), binary, List.of())))
                .isEqualTo(text + " base64:" + Base64.getEncoder().encodeToString(binary));
        var parsed = parser.parse(bytes(format(new JsonFormatter(), consumed(bytes(text), binary, List.of()))));
        assertThat(parsed.key()).isEqualTo(bytes(text));
        assertThat(parsed.value()).isEqualTo(binary);
    }

    private static String format(RecordFormatter formatter, ConsumerRecord<byte[], byte[]> consumed) {
        var line = new StringWriter();
        formatter.print(consumed, new PrintWriter(line));
        return line.toString().substring(0, line.getBuffer().length() - 1);
    }

    private static byte @Nullable [] bytes(Random random) {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        return switch (random.nextInt(4)) {
            case 0 -> null;
            case 1 -> bytes(new String(bytes, StandardCharsets.UTF_16BE));
            default -> bytes;
        };
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static ConsumerRecord<byte[], byte[]> consumed(
            byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
        return new ConsumerRecord<>(
                "t",
                2,
                7,
                1_769_860_800_000L,
                TimestampType.CREATE_TIME,
                0,
                0,
                key,
                value,
                new RecordHeaders(headers),
                Optional.empty());
    }
}
