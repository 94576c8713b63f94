package io.millrace.network.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.admission.SharedBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameReaderTest {
    private static final int FRAME_BYTES_MAX = 8 << 20;

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final FrameMemory memory = new FrameMemory(64 << 20, new SharedBudget("requests", 64 << 20));
    private final FrameReader reader = new FrameReader(FRAME_BYTES_MAX, memory);

    @AfterEach
    void releasesAllMemory() {
        reader.release();
        FastThreadLocal.removeAll(); // as at the end of an event loop
        assertThat(allocator.metric().usedDirectMemory()).as("seed %s", seed).isZero();
        assertThat(memory.usage().usedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void returnsAllFramesWhateverTheSizesOfReads(boolean memoryIsScarce) {
        List<FrameReader> stalled = memoryIsScarce ? announceWithoutSending() : List.of();
        List<byte[]> sent = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            sent.add(bytes(size()));
        }
        List<byte[]> received = new ArrayList<>();
        Stream stream = new Stream(sent);
        while (stream.readSome()) {
            for (byte[] frame = next(); frame != null; frame = next()) {
                received.add(frame);
            }
            if (random.nextInt(3) == 0) {
                reader.trim(allocator);
            }
        }
        stalled.forEach(FrameReader::release);

        assertThat(received).hasSameSizeAs(sent);
        for (int i = 0; i < sent.size(); i++) {
            assertThat(received.get(i)).as("frame %s, seed %s", i, seed).isEqualTo(sent.get(i));
        }
    }

    @Test
    void readsAllRequestsOfBusyProducerAtOnceAndIntoTheSameChunk() {
        assertThat(receive(5, 16_000)).isGreaterThan(1);
        assertThat(receive(5, 16_000)).isOne();
        ByteBuf chunk = nextReadBuffer();
        reader.trim(allocator);

        assertThat(receive(5, 16_000)).isOne();
        assertThat(nextReadBuffer()).isSameAs(chunk);
    }

    @Test
    void doesNotOverwriteFrameThatIsStillInUse() {
        receive(5, 16_000);
        byte[] sent = bytes(16_000);
        new Stream(List.of(sent)).readAtMost(Integer.MAX_VALUE);
        ByteBuf held = Objects.requireNonNull(reader.next(reader.nextSize(), allocator));
        reader.trim(allocator);

        assertThat(receive(5, 16_000)).isOne();

        assertThat(ByteBufUtil.getBytes(held)).isEqualTo(sent);
        held.release();
    }

    @Test
    void usesTheSmallerChunkAgainWhenRequestsAreSmall() {
        receive(5, 16_000);
        receive(1, 100);

        assertThat(nextReadBuffer().capacity()).isEqualTo(FrameReader.CHUNK_BYTES);
    }

    @Test
    void usesTheSmallerChunkAgainWhenRequestsArriveSlowly() {
        receive(5, 16_000);
        Stream stream = new Stream(List.of(bytes(16_000)));
        stream.readAtMost(8_000);
        reader.trim(allocator);
        stream.readAtMost(Integer.MAX_VALUE);
        assertThat(next()).isNotNull();
        reader.trim(allocator);

        assertThat(nextReadBuffer().capacity()).isEqualTo(FrameReader.CHUNK_BYTES);
    }

    @Test
    void readsLargeFrameIntoItsOwnBuffer() {
        byte[] frame = bytes(1 << 20);
        Stream stream = new Stream(List.of(frame));
        stream.readAtMost(100_000);
        assertThat(next()).isNull();

        ByteBuf target = reader.readBuffer(allocator);
        assertThat(target.capacity()).isEqualTo(frame.length);
        assertThat(target.writerIndex()).isEqualTo(FrameReader.CHUNK_BYTES - 4);
        reader.received(target);
    }

    @Test
    void readsLittleIntoTheChunkAfterLargeFrame() {
        byte[] frame = bytes(1 << 20);
        Stream stream = new Stream(List.of(frame, frame));
        while (next() == null) {
            stream.readAtMost(frame.length);
        }
        stream.readAtMost(frame.length);

        assertThat(reader.buffered().readableBytes()).isEqualTo(4 << 10);
        assertThat(next()).isNull();
        stream.readAtMost(frame.length);
        assertThat(next()).isEqualTo(frame);
    }

    @Test
    void limitsInitialBufferOfLargeFrame() {
        Stream stream = new Stream(List.of(bytes(FRAME_BYTES_MAX)));
        stream.readAtMost(10_000);
        next();

        assertThat(allocator.metric().usedDirectMemory()).isEqualTo(FrameReader.INITIAL_FRAME_BYTES_MAX);
    }

    @Test
    void allocatesLittleForManyFramesThatAreOnlyAnnounced() {
        List<FrameReader> stalled = announceWithoutSending();
        long used = allocator.metric().usedDirectMemory();
        assertThat(memory.usage().usedBytes()).isEqualTo(used);
        stalled.forEach(FrameReader::release);

        assertThat(used).isLessThan(32 << 20);
    }

    /** Together, these frames have 2.6 GB. */
    private List<FrameReader> announceWithoutSending() {
        int[] sizes = {60_000, 100_000, 400_000, 1 << 20, FRAME_BYTES_MAX};
        List<FrameReader> readers = new ArrayList<>();
        for (int i = 0; i < 1_300; i++) {
            FrameReader other = new FrameReader(FRAME_BYTES_MAX, memory);
            other.received(other.readBuffer(allocator)
                    .writeInt(sizes[i % sizes.length])
                    .writeZero(i));
            assertThat(other.next(other.nextSize(), allocator)).isNull();
            other.trim(allocator);
            readers.add(other);
        }
        return readers;
    }

    @Test
    void rejectsInvalidSizes() {
        for (int size : new int[] {-1, FRAME_BYTES_MAX + 1, Integer.MAX_VALUE, Integer.MIN_VALUE}) {
            FrameReader fresh = new FrameReader(FRAME_BYTES_MAX, memory);
            ByteBuf target = fresh.readBuffer(allocator).writeInt(size);
            fresh.received(target);

            assertThatThrownBy(fresh::nextSize).isInstanceOf(InvalidRequestException.class);
            fresh.release();
        }
    }

    @Test
    void releasesChunkOfIdleConnection() {
        new Stream(List.of(bytes(100))).readAtMost(104);
        next();
        reader.trim(allocator);

        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @Test
    void releasesChunkThatHoldsAFewBytesOfAFrame() {
        new Stream(List.of(bytes(2000))).readAtMost(3);
        next();
        reader.trim(allocator);

        assertThat(allocator.metric().usedDirectMemory()).isLessThan(2000);
    }

    /** A paused connection trims its reader before it has validated the next size. */
    @Test
    void trimsBeforeInvalidSizeIsRejected() {
        for (int size : new int[] {Integer.MAX_VALUE, Integer.MAX_VALUE - 3, -1, Integer.MIN_VALUE}) {
            FrameReader fresh = new FrameReader(FRAME_BYTES_MAX, memory);
            fresh.received(fresh.readBuffer(allocator).writeInt(size));
            fresh.trim(allocator);

            assertThatThrownBy(fresh::nextSize).isInstanceOf(InvalidRequestException.class);
            fresh.release();
        }
    }

    @Test
    void releasesChunkOfPartialFrameWhereOnlySmallFramesAreAllowed() {
        reader.limitFrames(16 << 10);
        byte[] frame = bytes(16 << 10);
        Stream stream = new Stream(List.of(frame));
        stream.readAtMost(1100);
        assertThat(next()).isNull();
        reader.trim(allocator);

        assertThat(allocator.metric().usedDirectMemory()).isEqualTo(4 + frame.length);
        stream.readAtMost(frame.length);
        assertThat(next()).isEqualTo(frame);
    }

    @Test
    void discardsBytesReadAfterRelease() {
        reader.release();
        ByteBuf target = reader.readBuffer(allocator).writeInt(1);
        reader.received(target);

        assertThat(reader.nextSize()).isEqualTo(-1);
    }

    /** Receives frames that have arrived together. Returns the number of reads. */
    private int receive(int count, int size) {
        List<byte[]> sent = IntStream.range(0, count).mapToObj(_ -> bytes(size)).toList();
        Stream stream = new Stream(sent);
        List<byte[]> received = new ArrayList<>();
        int reads = 0;
        for (; received.size() < count && stream.readAtMost(Integer.MAX_VALUE); reads++) {
            for (byte[] frame = next(); frame != null; frame = next()) {
                received.add(frame);
            }
        }
        reader.trim(allocator);
        assertThat(received).containsExactlyElementsOf(sent);
        return reads;
    }

    private ByteBuf nextReadBuffer() {
        ByteBuf buffer = reader.readBuffer(allocator);
        reader.received(buffer);
        return buffer;
    }

    private byte @Nullable [] next() {
        int size = reader.nextSize();
        ByteBuf frame = size < 0 ? null : reader.next(size, allocator);
        if (frame == null) {
            return null;
        }
        byte[] bytes = new byte[frame.readableBytes()];
        frame.readBytes(bytes).release();
        return bytes;
    }

    private int size() {
        return switch (random.nextInt(10)) {
            case 0 -> 0;
            case 1, 2, 3 -> random.nextInt(300);
            case 4, 5, 6 -> 16_000 + random.nextInt(800);
            case 7, 8 -> random.nextInt(200_000);
            default -> random.nextInt(20) == 0 ? random.nextInt(FRAME_BYTES_MAX) : random.nextInt(70_000);
        };
    }

    private byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Frames that arrive on a socket and are read in parts. */
    private final class Stream {
        private final byte[] bytes;
        private int position;

        Stream(List<byte[]> frames) {
            bytes = new byte[frames.stream().mapToInt(frame -> 4 + frame.length).sum()];
            int offset = 0;
            for (byte[] frame : frames) {
                for (int i = 0; i < 4; i++) {
                    bytes[offset++] = (byte) (frame.length >>> (24 - 8 * i));
                }
                System.arraycopy(frame, 0, bytes, offset, frame.length);
                offset += frame.length;
            }
        }

        boolean readSome() {
            return readAtMost(1 + random.nextInt(random.nextBoolean() ? 50 : 150_000));
        }

        boolean readAtMost(int max) {
            ByteBuf target = reader.readBuffer(allocator);
            int count = Math.min(Math.min(max, target.writableBytes()), bytes.length - position);
            target.writeBytes(Arrays.copyOfRange(bytes, position, position + count));
            assertThat(reader.received(target)).isEqualTo(count);
            position += count;
            return count > 0;
        }
    }
}
