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
 *   varlong   the timestamp of {@link #searchFor}
 *   varlong   for each partition: its position, minus that of the partition before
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
    /** Twice the offset, plus 1 while the partition is searched for the timestamp. */
    private long[] positions;

    private long searchedMs;
    private int turn;

    /** Consecutive partitions, including the last. */
    record Span(int first, int last) {}

    private ReadCursor(long topicId, int selection, int turn, long searchedMs, long[] positions) {
        this.topicId = topicId;
        this.selection = selection;
        this.turn = turn;
        this.searchedMs = searchedMs;
        this.positions = positions;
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
                0,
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
        long searchedMs = ByteUtils.readVarlong(bytes);
        LongStream.Builder positions = LongStream.builder();
        long position = 0;
        while (bytes.hasRemaining()) {
            position += ByteUtils.readVarlong(bytes);
            positions.add(position);
        }
        var cursor = new ReadCursor(
                topicId, selection, turn, searchedMs, positions.build().toArray());
        Preconditions.checkArgument(selection >= ALL && cursor.has(turn) && cursor.positions.length <= PARTITIONS_MAX);
        return cursor;
    }

    String text() {
        ByteBuffer bytes =
                TokenText.start(KIND, (positions.length + 3) * NUMBER_BYTES_MAX).putLong(topicId);
        ByteUtils.writeVarint(selection, bytes);
        ByteUtils.writeVarint(turn, bytes);
        ByteUtils.writeVarlong(searchedMs, bytes);
        long previous = 0;
        for (long position : positions) {
            ByteUtils.writeVarlong(position - previous, bytes);
            previous = position;
        }
        return TokenText.encode(bytes);
    }

    ReadCursor copy() {
        return new ReadCursor(topicId, selection, turn, searchedMs, positions.clone());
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
        Arrays.setAll(kept, i -> has(span.first() + i) ? positions[span.first() + i - first()] : 0);
        return new ReadCursor(topicId, span.first(), Math.clamp(turn, span.first(), span.last()), searchedMs, kept);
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
        if (selection == ALL && partitionCount > positions.length) {
            positions = Arrays.copyOf(positions, checked(partitionCount));
        }
    }

    int first() {
        return Math.max(0, selection);
    }

    /** The partition behind its last one. */
    int end() {
        return first() + positions.length;
    }

    boolean has(int partition) {
        return partition >= first() && partition < end();
    }

    long offset(int partition) {
        return positions[partition - first()] >>> 1;
    }

    void moveTo(int partition, long offset) {
        positions[partition - first()] = (offset << 1) | (isSearched(partition) ? 1 : 0);
    }

    /** Leaves out the records of each partition that come before the first with this timestamp or a later one. */
    void searchFor(long timestampMs) {
        searchedMs = timestampMs;
        Arrays.setAll(positions, i -> positions[i] | 1);
    }

    /** Returns false for a record that the search leaves out. Any other ends the search in its partition. */
    boolean admit(int partition, long timestampMs) {
        if (timestampMs >= searchedMs) {
            endSearch(partition);
        }
        return !isSearched(partition);
    }

    void endSearch(int partition) {
        positions[partition - first()] &= ~1L;
    }

    private boolean isSearched(int partition) {
        return (positions[partition - first()] & 1) != 0;
    }

    void turnTo(int partition) {
        turn = has(partition) ? partition : first();
    }

    /** All its partitions, in the order in which they are to be read. */
    IntStream inTurn() {
        return IntStream.concat(IntStream.range(turn, end()), IntStream.range(first(), turn));
    }
}
