package io.millrace.replication.validation;

import static io.millrace.replication.validation.CompressedForms.hex;
import static io.millrace.replication.validation.CompressedForms.join;
import static io.millrace.replication.validation.CompressedForms.lz4Frame;
import static io.millrace.replication.validation.CompressedForms.lz4StoredBlock;
import static io.millrace.replication.validation.CompressedForms.zstdFrameWithOneStoredBlock;
import static org.apache.kafka.common.protocol.Errors.INVALID_RECORD;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_SERVER_ERROR;
import static org.apache.kafka.common.record.internal.CompressionType.GZIP;
import static org.apache.kafka.common.record.internal.CompressionType.LZ4;
import static org.apache.kafka.common.record.internal.CompressionType.SNAPPY;
import static org.apache.kafka.common.record.internal.CompressionType.ZSTD;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.records.BatchFraming;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.CompressedForms.Usual;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the results for compressed batches with those of Apache Kafka's log, and with what its consumer can read. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompressedBatchOracleTest {
    private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 400);
    private static final short VERSION = 13;

    private final long seed = Long.getLong("seed", 1);
    private final long nowMs = System.currentTimeMillis();
    private final ByteBuffer plain = TestBatches.batch(20, nowMs);
    private final byte[] records = CompressedForms.records(plain);
    private final byte[] firstHalf = Arrays.copyOf(records, records.length / 2);
    private final byte[] secondHalf = Arrays.copyOfRange(records, records.length / 2, records.length);
    private KafkaLogOracle kafka;

    @BeforeAll
    void start(@TempDir Path directory) {
        kafka = new KafkaLogOracle(directory, Map.of());
    }

    @AfterAll
    void stop() {
        kafka.close();
    }

    private Errors error(ByteBuffer batch) {
        RejectedBatch rejected = TestBatches.validate(batch, TopicSettings.DEFAULTS, VERSION, nowMs);
        return rejected == null ? NONE : rejected.error();
    }

    private Errors kafkaError(ByteBuffer batch) {
        return kafka.append(TestBatches.copy(batch), VERSION).error();
    }

    record Case(String name, ByteBuffer batch, Errors error) {
        @Override
        public String toString() {
            return name;
        }
    }

    private Case of(String name, CompressionType codec, byte[] payload, Errors error) {
        return new Case(name, CompressedForms.withPayload(plain, codec, payload), error);
    }

    private static byte[] with(byte[] bytes, int index, int value) {
        byte[] changed = bytes.clone();
        changed[Math.floorMod(index, bytes.length)] = (byte) value;
        return changed;
    }

    private static byte[] withoutLast(int count, byte[] bytes) {
        return Arrays.copyOf(bytes, bytes.length - count);
    }

    Stream<Case> gzipAndSnappy() {
        byte[] gzip = Usual.GZIP.compress(records);
        byte[] named =
                join(with(Arrays.copyOf(gzip, 10), 3, 8), hex("6100"), Arrays.copyOfRange(gzip, 10, gzip.length));
        byte[] snappy = Usual.SNAPPY_STREAM.compress(records);
        return Stream.of(
                of("gzip with a file name", GZIP, named, NONE),
                of(
                        "two gzip members",
                        GZIP,
                        join(Usual.GZIP.compress(firstHalf), Usual.GZIP.compress(secondHalf)),
                        NONE),
                of("truncated gzip", GZIP, Arrays.copyOf(gzip, 30), UNKNOWN_SERVER_ERROR),
                of("gzip without its trailer", GZIP, withoutLast(8, gzip), UNKNOWN_SERVER_ERROR),
                of("gzip with a wrong checksum", GZIP, with(gzip, -5, gzip[gzip.length - 5] + 1), UNKNOWN_SERVER_ERROR),
                of("gzip with a wrong size", GZIP, with(gzip, -1, 1), UNKNOWN_SERVER_ERROR),
                of("gzip twice", GZIP, Usual.GZIP.compress(gzip), INVALID_RECORD),
                of("uncompressed records as gzip", GZIP, records, UNKNOWN_SERVER_ERROR),
                of(
                        "two Snappy streams",
                        SNAPPY,
                        join(Usual.SNAPPY_STREAM.compress(firstHalf), Usual.SNAPPY_STREAM.compress(secondHalf)),
                        NONE),
                of("Snappy stream of version 0", SNAPPY, with(snappy, 11, 0), NONE),
                of(
                        "second Snappy stream of version 0",
                        SNAPPY,
                        join(
                                Usual.SNAPPY_STREAM.compress(firstHalf),
                                with(Usual.SNAPPY_STREAM.compress(secondHalf), 11, 0)),
                        UNKNOWN_SERVER_ERROR),
                of("truncated Snappy", SNAPPY, withoutLast(3, snappy), UNKNOWN_SERVER_ERROR),
                of(
                        "Snappy's framing format",
                        SNAPPY,
                        join(hex("ff060000734e61507059"), records),
                        UNKNOWN_SERVER_ERROR));
    }

    Stream<Case> lz4AndZstd() {
        byte[] block = lz4StoredBlock(records);
        byte[] zstd = Usual.ZSTD_STREAM.compress(records);
        byte[] checked = Usual.LZ4_WITH_ALL_OPTIONS.compress(records);
        return Stream.of(
                of("LZ4 with a stored block", LZ4, lz4Frame("6040", block), NONE),
                of("LZ4 with bytes behind its frame", LZ4, join(lz4Frame("6040", block), hex("01")), NONE),
                of("LZ4 with linked blocks", LZ4, lz4Frame("4040", block), UNKNOWN_SERVER_ERROR),
                of("LZ4 of version 2", LZ4, lz4Frame("a040", block), UNKNOWN_SERVER_ERROR),
                of("LZ4 with a reserved flag", LZ4, lz4Frame("6240", block), UNKNOWN_SERVER_ERROR),
                of("LZ4 with an unknown block size", LZ4, lz4Frame("6030", block), UNKNOWN_SERVER_ERROR),
                of("LZ4 with a wrong header checksum", LZ4, with(lz4Frame("6040", block), 6, 0), UNKNOWN_SERVER_ERROR),
                of(
                        "LZ4 with a wrong block checksum",
                        LZ4,
                        with(checked, -9, checked[checked.length - 9] + 1),
                        UNKNOWN_SERVER_ERROR),
                of("LZ4 without its end mark", LZ4, withoutLast(4, lz4Frame("6040", block)), UNKNOWN_SERVER_ERROR),
                of(
                        "LZ4 that starts with an empty block",
                        LZ4,
                        lz4Frame("6040", hex("0100000000"), block),
                        INVALID_RECORD),
                of(
                        "two zstd frames",
                        ZSTD,
                        join(Usual.ZSTD_STREAM.compress(firstHalf), Usual.ZSTD_STREAM.compress(secondHalf)),
                        NONE),
                of("zstd with a window of 128 MB", ZSTD, zstdFrameWithOneStoredBlock(0x88, records), NONE),
                of(
                        "zstd with a window of 256 MB",
                        ZSTD,
                        zstdFrameWithOneStoredBlock(0x90, records),
                        UNKNOWN_SERVER_ERROR),
                of("truncated zstd", ZSTD, withoutLast(3, zstd), UNKNOWN_SERVER_ERROR),
                of(
                        "zstd with bytes behind its frame",
                        ZSTD,
                        join(zstd, hex("0102030405060708")),
                        UNKNOWN_SERVER_ERROR));
    }

    Stream<Case> oversizedBlocks() {
        ByteBuffer large = TestBatches.batch(Compression.NONE, TestBatches.record(nowMs, "k", "v".repeat(70_000)));
        byte[] contents = CompressedForms.records(large);
        return Stream.of(
                new Case(
                        "LZ4 block above the frame's block size",
                        CompressedForms.withPayload(large, LZ4, lz4Frame("6040", lz4StoredBlock(contents))),
                        UNKNOWN_SERVER_ERROR),
                new Case(
                        "zstd block above the frame's window",
                        CompressedForms.withPayload(large, ZSTD, zstdFrameWithOneStoredBlock(0, contents)),
                        UNKNOWN_SERVER_ERROR));
    }

    Stream<Case> wrongCounts() {
        byte[] fewer = CompressedForms.records(TestBatches.batch(19, nowMs));
        byte[] more = CompressedForms.records(TestBatches.batch(21, nowMs));
        return Stream.of(Usual.values())
                .flatMap(form -> Stream.of(
                        of(form + " with too few records", form.codec(), form.compress(fewer), INVALID_RECORD),
                        of(form + " with too many records", form.codec(), form.compress(more), INVALID_RECORD)));
    }

    @ParameterizedTest
    @MethodSource({"gzipAndSnappy", "lz4AndZstd", "oversizedBlocks", "wrongCounts"})
    void returnsKafkasError(Case unusual) {
        assertThat(kafkaError(unusual.batch())).as("Kafka").isEqualTo(unusual.error());
        assertThat(TestBatches.isReadable(unusual.batch())).isEqualTo(unusual.error() == NONE);

        assertThat(error(unusual.batch())).isEqualTo(unusual.error());
    }

    @ParameterizedTest
    @EnumSource(Usual.class)
    void storesTheUsualFormsAsTheyAre(Usual form) {
        ByteBuffer batch = form.batch(plain);

        assertThat(converted(batch)).isSameAs(batch);
    }

    Stream<Case> bytesBehindTheFrame() {
        return Stream.concat(
                Stream.of(Usual.SNAPPY_STREAM, Usual.LZ4, Usual.LZ4_WITH_ALL_OPTIONS)
                        .map(form ->
                                of(form + " and a byte", form.codec(), join(form.compress(records), hex("00")), NONE)),
                Stream.of(Usual.SNAPPY_STREAM, Usual.GZIP)
                        .map(form -> of(
                                form + " in two parts",
                                form.codec(),
                                join(form.compress(firstHalf), form.compress(secondHalf)),
                                NONE)));
    }

    @ParameterizedTest
    @MethodSource("bytesBehindTheFrame")
    void writesABatchAgainThatLibrdkafkaCannotRead(Case unusual) {
        assertThat(kafkaError(unusual.batch())).isEqualTo(NONE);
        assertThat(new QuickValidation().accepts(unusual.batch(), TopicSettings.DEFAULTS, nowMs, null))
                .isFalse();

        ByteBuffer stored = converted(unusual.batch());

        assertThat(BatchFraming.hasBytesBehindFrame(stored, records.length)).isFalse();
        assertThat(MemoryRecords.readableRecords(stored).records())
                .containsExactlyElementsOf(
                        MemoryRecords.readableRecords(plain.duplicate()).records());
    }

    private ByteBuffer converted(ByteBuffer batch) {
        var result =
                (RecordConversion.Converted.Batch) new RecordConversion(TopicSettings.DEFAULTS, nowMs).convert(batch);
        if (result.memory() != null) {
            result.memory().close();
        }
        return result.batch();
    }

    @Test
    void namesWhyTheRecordsCannotBeDecompressed() {
        ByteBuffer linked = CompressedForms.withPayload(plain, LZ4, lz4Frame("4040", lz4StoredBlock(records)));

        assertThat(TestBatches.validate(linked, TopicSettings.DEFAULTS, VERSION, nowMs))
                .extracting(RejectedBatch::message)
                .asString()
                .contains("cannot be decompressed: Dependent block stream is unsupported");
    }

    /** The error of a batch with several faults depends on how far a reader decompresses ahead, so only the outcome is compared. */
    @ParameterizedTest
    @EnumSource(Usual.class)
    void acceptsDamagedDataOnlyIfKafkaStoresAndReadsIt(Usual form) {
        Random random = new Random(seed);
        byte[] intact = form.compress(records);
        int accepted = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] payload = round == 0 ? intact : damaged(intact, random);
            ByteBuffer batch = CompressedForms.withPayload(plain, form.codec(), payload);
            boolean isValid = TestBatches.isReadable(batch)
                    && (kafkaError(batch) == NONE || TestBatches.needsOnlyNewOffsets(batch, nowMs));

            assertThat(error(batch) == NONE)
                    .as("seed %d, %s", seed, HexFormat.of().formatHex(payload))
                    .isEqualTo(isValid);
            accepted += isValid ? 1 : 0;
        }
        assertThat(accepted).isBetween(1, ROUNDS - 1);
    }

    private static byte[] damaged(byte[] intact, Random random) {
        int at = switch (random.nextInt(3)) {
            case 0 -> random.nextInt(24);
            case 1 -> intact.length - 1 - random.nextInt(12);
            default -> random.nextInt(intact.length);
        };
        return switch (random.nextInt(6)) {
            case 0 -> Arrays.copyOf(intact, at);
            case 1 -> Arrays.copyOf(intact, intact.length + 1 + random.nextInt(12));
            case 2 -> with(intact, at, random.nextInt());
            default -> with(intact, at, intact[at] ^ (1 << random.nextInt(8)));
        };
    }
}
