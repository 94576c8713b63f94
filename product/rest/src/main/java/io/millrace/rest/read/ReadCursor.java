package io.millrace.rest.read;

import com.google.common.base.Preconditions;
import io.millrace.metadata.TopicImage;
import io.millrace.rest.RestException;
import io.millrace.rest.poll.TokenText;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The next offsets of a reader in consecutive partitions. Not thread-safe. The content of its {@link TokenText}:
 *
 * <pre>
 *   int64     the second half of the topic id
 *   varint    the first partition, or -1 for all partitions, also later ones
 *   varint    the partition to read first, so that a busy one does not hold up the others
 *   varlong   for each partition: its offset, minus that of the partition before
 * </pre>
 */
final class ReadCursor {
    /** Their cursor fits into the 8 KB that proxies allow for a header. */
    static final int PARTITIONS_MAX = 1_000;

    private static final byte KIND = 0x70;
    private static final int ALL = -1;
    private static final int NUMBER_BYTES_MAX = 10;

    private final long topicId;
    private final int selection;
    private long[] offsets;
    private int turn;

    /** Consecutive partitions, including the last. */
    record Span(int first, int last) {}

    private ReadCursor(long topicId, int selection, int turn, long[] offsets) {
        this.topicId = topicId;
        this.selection = selection;
        this.turn = turn;
        this.offsets = offsets;
    }

    /** A cursor at offset 0 of the chosen partitions, or else of all. */
    static ReadCursor of(Uuid topicId, int partitionCount, Optional<Span> chosen) {
        Span span = chosen.orElse(new Span(0, partitionCount - 1));
        if (span.last() >= partitionCount) {
            throw new RestException(
                    404,
                    "There is no partition " + span.last() + ". The topic has the partitions 0 to "
                            + (partitionCount - 1));
        }
        return new ReadCursor(
                topicId.getLeastSignificantBits(),
                chosen.isEmpty() ? ALL : span.first(),
                span.first(),
                new long[checked(span.last() - span.first() + 1)]);
    }

    private static int checked(int partitionCount) {
        if (partitionCount > PARTITIONS_MAX) {
            throw new RestException(
                    400,
                    "One request reads at most " + PARTITIONS_MAX + " partitions, not " + partitionCount
                            + ". Choose some, such as partition=0-999");
        }
        return partitionCount;
    }

    static ReadCursor parse(String text) {
        return TokenText.decode(KIND, text, ReadCursor::read)
                .orElseThrow(
                        () -> new RestException(
                                400,
                                "The cursor is invalid. Pass the cursor of a page or the id of an event unchanged, or start again with from="));
    }

    private static ReadCursor read(ByteBuffer bytes) {
        long topicId = bytes.getLong();
        int selection = ByteUtils.readVarint(bytes);
        int turn = ByteUtils.readVarint(bytes);
        LongStream.Builder offsets = LongStream.builder();
        long offset = 0;
        while (bytes.hasRemaining()) {
            offset += ByteUtils.readVarlong(bytes);
            Preconditions.checkArgument(offset >= 0);
            offsets.add(offset);
        }
        var cursor = new ReadCursor(topicId, selection, turn, offsets.build().toArray());
        Preconditions.checkArgument(selection >= ALL && cursor.has(turn) && cursor.offsets.length <= PARTITIONS_MAX);
        return cursor;
    }

    String text() {
        ByteBuffer bytes =
                TokenText.start(KIND, (offsets.length + 2) * NUMBER_BYTES_MAX).putLong(topicId);
        ByteUtils.writeVarint(selection, bytes);
        ByteUtils.writeVarint(turn, bytes);
        long previous = 0;
        for (long offset : offsets) {
            ByteUtils.writeVarlong(offset - previous, bytes);
            previous = offset;
        }
        return TokenText.encode(bytes);
    }

    ReadCursor copy() {
        return new ReadCursor(topicId, selection, turn, offsets.clone());
    }

    /** The same offsets for some of its partitions. */
    ReadCursor limitedTo(Span span) {
        if (selection != ALL && !(has(span.first()) && has(span.last()))) {
            throw new RestException(
                    400,
                    "The cursor is for the partitions " + first() + " to " + (end() - 1)
                            + ". Leave out the parameter partition");
        }
        long[] kept = new long[checked(span.last() - span.first() + 1)];
        Arrays.setAll(kept, i -> has(span.first() + i) ? offset(span.first() + i) : 0);
        return new ReadCursor(topicId, span.first(), Math.clamp(turn, span.first(), span.last()), kept);
    }

    boolean fits(TopicImage topic) {
        return topicId == topic.id().getLeastSignificantBits()
                && end() <= topic.partitions().size();
    }

    /** Empty if it is for all partitions. */
    Optional<Span> chosen() {
        return selection == ALL ? Optional.empty() : Optional.of(new Span(first(), end() - 1));
    }

    /** Adds new partitions from their beginning, unless the reader has chosen some. */
    void growTo(int partitionCount) {
        if (selection == ALL && partitionCount > offsets.length) {
            offsets = Arrays.copyOf(offsets, checked(partitionCount));
        }
    }

    int first() {
        return Math.max(0, selection);
    }

    /** The partition behind its last one. */
    int end() {
        return first() + offsets.length;
    }

    boolean has(int partition) {
        return partition >= first() && partition < end();
    }

    long offset(int partition) {
        return offsets[partition - first()];
    }

    void moveTo(int partition, long offset) {
        offsets[partition - first()] = offset;
    }

    void turnTo(int partition) {
        turn = has(partition) ? partition : first();
    }

    /** All its partitions, in the order in which they are to be read. */
    IntStream inTurn() {
        return IntStream.concat(IntStream.range(turn, end()), IntStream.range(first(), turn));
    }
}
