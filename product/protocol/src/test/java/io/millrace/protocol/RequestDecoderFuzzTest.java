package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.sun.management.ThreadMXBean;
import io.millrace.protocol.ApiRegistry.VersionRange;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;

/**
 * Decodes valid and damaged requests of every API key and version. Damaged ones must fail cleanly, and without
 * allocating much memory.
 */
class RequestDecoderFuzzTest {
    private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 40);
    /** Memory that decoding may allocate for each byte of the request. */
    private static final long ALLOCATED_PER_BYTE = 200;

    /** Includes the first elements of an array with a false length. */
    private static final long ALLOCATED_FIXED = 200_000;

    private static final int[] WRONG_VALUES = {Integer.MIN_VALUE, -2, -1, 0, 1, 999_999, 1_000_001, Integer.MAX_VALUE};

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);
    private final RandomRequests requests = new RandomRequests(random);
    private final List<VersionRange> ranges = ApiKeys.brokerApis().stream()
            .map(key -> VersionRange.of(key, key.oldestVersion(), key.latestVersion()))
            .toList();
    private final RequestDecoder decoder = new RequestDecoder(new ApiRegistry(ranges));
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void decodesValidRequests() {
        forEachVersion((key, version) -> {
            ByteBuffer frame = requests.frame(key, version);
            ApiRequest request = decoder.decode(frame.duplicate());

            ObjectSerializationCache cache = new ObjectSerializationCache();
            ByteBuffer again = ByteBuffer.allocate(request.body().size(cache, version));
            request.body().write(new ByteBufferAccessor(again), cache, version);
            ByteBuffer body = frame.slice(frame.limit() - again.capacity(), again.capacity());
            assertThat(again.flip()).as("%s %s, seed %s", key, version, seed).isEqualTo(body);
        });
    }

    @Test
    void rejectsDamagedRequestsWithInvalidRequestAndLittleMemory() {
        forEachVersion((key, version) -> {
            ByteBuffer frame = damaged(requests.frame(key, version));
            frame.putShort(0, key.id).putShort(2, version);
            String outcome = outcome(frame); // the first call also loads classes
            long before = threads.getCurrentThreadAllocatedBytes();
            outcome(frame);
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;

            assertThat(allocated)
                    .as("%s %s %s, seed %s, %s", key, version, outcome, seed, hex(frame))
                    .isLessThan(ALLOCATED_FIXED + ALLOCATED_PER_BYTE * frame.limit());
        });
    }

    @Test
    void readsProduceRequestsAsKafkaDoes() {
        int accepted = 0;
        int rounds = 500 * ROUNDS;
        List<Short> versions = ApiKeys.PRODUCE.allVersions();
        for (int round = 0; round < rounds; round++) {
            short version = versions.get(round % versions.size());
            ByteBuffer frame = damaged(requests.frame(ApiKeys.PRODUCE, version));
            frame.putShort(0, ApiKeys.PRODUCE.id).putShort(2, version);
            Optional<ApiRequest> expected = readByKafka(frame.duplicate(), version);
            if (expected.isEmpty()) {
                assertThat(outcome(frame)).as(() -> hex(frame)).startsWith("rejected");
            } else {
                accepted++;
                ApiRequest read = decoder.decode(frame.duplicate());
                assertThat(new ApiRequest(read.header(), ((ProduceBatches) read.body()).toGenerated()))
                        .as(() -> hex(frame))
                        .isEqualTo(expected.get());
            }
        }
        assertThat(accepted).isBetween(rounds / 10, rounds - rounds / 10);
    }

    /** Returns the request without its tagged fields, or nothing if it is malformed. */
    private static Optional<ApiRequest> readByKafka(ByteBuffer frame, short version) {
        try {
            var in = new ByteBufferAccessor(frame);
            var header = new RequestHeaderData(in, ApiKeys.PRODUCE.requestHeaderVersion(version));
            var body = new ProduceRequestData(in, version);
            body.unknownTaggedFields().clear();
            for (var topic : body.topicData()) {
                topic.unknownTaggedFields().clear();
                topic.partitionData()
                        .forEach(partition -> partition.unknownTaggedFields().clear());
            }
            String clientId = Objects.requireNonNullElse(header.clientId(), "");
            return Optional.of(new ApiRequest(
                    new RequestHeader(ApiKeys.PRODUCE, version, version, header.correlationId(), clientId), body));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    private String outcome(ByteBuffer frame) {
        try {
            decoder.decode(frame.duplicate());
            return "accepted";
        } catch (InvalidRequestException rejected) {
            return "rejected: " + rejected.getMessage();
        } catch (RuntimeException | Error unexpected) {
            return fail("seed " + seed + ", " + hex(frame), unexpected);
        }
    }

    private ByteBuffer damaged(ByteBuffer frame) {
        ByteBuffer damaged = ByteBuffer.allocate(frame.limit() + 8).put(frame);
        damaged.limit(frame.limit());
        for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
            int at = 4 + random.nextInt(Math.max(1, damaged.limit() - 4));
            switch (random.nextInt(5)) {
                case 0 -> damaged.put(Math.min(at, damaged.limit() - 1), (byte) random.nextInt());
                case 1 -> putWrongValue(damaged, at, 4);
                case 2 -> putWrongValue(damaged, at, 2);
                case 3 -> damaged.limit(Math.max(4, at));
                default -> damaged.limit(Math.min(damaged.capacity(), damaged.limit() + random.nextInt(4)));
            }
        }
        return damaged.position(0);
    }

    private void putWrongValue(ByteBuffer frame, int at, int bytes) {
        int value = WRONG_VALUES[random.nextInt(WRONG_VALUES.length)];
        if (at + bytes <= frame.limit()) {
            if (bytes == 2) {
                frame.putShort(at, (short) value);
            } else {
                frame.putInt(at, value);
            }
        }
    }

    private static String hex(ByteBuffer frame) {
        byte[] bytes = new byte[frame.limit()];
        frame.get(0, bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private interface Check {
        void check(ApiKeys key, short version);
    }

    private void forEachVersion(Check check) {
        for (VersionRange range : ranges) {
            for (short version = range.oldest(); version <= range.latest(); version++) {
                for (int round = 0; round < ROUNDS; round++) {
                    check.check(range.key(), version);
                }
            }
        }
    }
}
