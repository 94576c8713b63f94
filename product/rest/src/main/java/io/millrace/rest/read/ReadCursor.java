package io.millrace.rest.read;

import com.google.common.base.Preconditions;
import io.millrace.formats.TimeRange;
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
 *   for each partition, as differences from the partition before:
 *   varlong   its position
 *   varint    its {@link #leaderEpoch}
 * </pre>
 */
final class ReadCursor {
    /** Their cursor fits into the 8 KB that proxies allow for a header, unless their offsets differ by many billions. */
    static final int PARTITIONS_MAX = 1_000;

    /** The leader epoch of a partition that is read from its beginning, wherever that is when it gets a leader. */
    static final int NOT_STARTED = -1;

    private static final byte KIND = 0x70;
    private static final int ALL = -1;
    private static final int NUMBER_BYTES_MAX = 10;

    private final long topicId;
    private final int selection;
    /** Twice the offset. The lowest bit is ignored, because cursors of version 1.2 use it. */
    private long[] positions;

    private int[] leaderEpochs;
    private long searchedMs;
    private int turn;

    /** Consecutive partitions, including the last. */
    record Span(int first, int last) {
        void requireWithin(int partitionCount) {
            if (last >= partitionCount) {
                throw RestException.unknownPartition(last, partitionCount);
            }
        }
    }

    private ReadCursor(long topicId, int selection, int turn, long searchedMs, long[] positions, int[] leaderEpochs) {
        this.topicId = topicId;
        this.selection = selection;
        this.turn = turn;
        this.searchedMs = searchedMs;
        this.positions = positions;
        this.leaderEpochs = leaderEpochs;
    }

    /** A cursor at offset 0 of the chosen partitions, or else of all. */
    static ReadCursor of(Uuid topicId, int partitionCount, Optional<Span> chosen) {
        Span span = chosen.orElse(new Span(0, partitionCount - 1));
        span.requireWithin(partitionCount);
        int count = checked(span.last() - span.first() + 1);
        return new ReadCursor(
                topicId.getLeastSignificantBits(),
                chosen.isEmpty() ? ALL : span.first(),
                span.first(),
                0,
                new long[count],
                new int[count]);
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
        IntStream.Builder epochs = IntStream.builder();
        long position = 0;
        int epoch = 0;
        while (bytes.hasRemaining()) {
            position += ByteUtils.readVarlong(bytes);
            positions.add(position);
            epoch += ByteUtils.readVarint(bytes);
            epochs.add(epoch);
        }
        var cursor = new ReadCursor(
                topicId,
                selection,
                turn,
                searchedMs,
                positions.build().toArray(),
                epochs.build().toArray());
        Preconditions.checkArgument(selection >= ALL && cursor.has(turn) && cursor.positions.length <= PARTITIONS_MAX);
        return cursor;
    }

    String text() {
        ByteBuffer bytes = TokenText.start(KIND, (2 * positions.length + 3) * NUMBER_BYTES_MAX)
                .putLong(topicId);
        ByteUtils.writeVarint(selection, bytes);
        ByteUtils.writeVarint(turn, bytes);
        ByteUtils.writeVarlong(searchedMs, bytes);
        for (int i = 0; i < positions.length; i++) {
            ByteUtils.writeVarlong(positions[i] - (i == 0 ? 0 : positions[i - 1]), bytes);
            ByteUtils.writeVarint(leaderEpochs[i] - (i == 0 ? 0 : leaderEpochs[i - 1]), bytes);
        }
        return TokenText.encode(bytes);
    }

    ReadCursor copy() {
        return new ReadCursor(topicId, selection, turn, searchedMs, positions.clone(), leaderEpochs.clone());
    }

    /** The same offsets for some of its partitions. */
    ReadCursor limitedTo(Span span) {
        if (selection != ALL && !(has(span.first()) && has(span.last()))) {
            throw new RestException(
                    400,
                    "The cursor is for the partitions " + first() + " to " + (end() - 1)
                            + ". Leave out the parameter partition");
        }
        int from = Math.min(span.first() - first(), positions.length);
        int to = from + checked(span.last() - span.first() + 1);
        return new ReadCursor(
                topicId,
                span.first(),
                Math.clamp(turn, span.first(), span.last()),
                searchedMs,
                Arrays.copyOfRange(positions, from, to),
                Arrays.copyOfRange(leaderEpochs, from, to));
    }

    boolean fits(TopicImage topic) {
        return topicId == topic.id().getLeastSignificantBits()
                && end() <= topic.partitions().size();
    }

    /** Whether it fits the topic, and has not been at a newer leader than this metadata names. */
    boolean isKnownTo(TopicImage topic) {
        return fits(topic)
                && inTurn().allMatch(partition -> leaderEpoch(partition)
                        <= topic.partitions().get(partition).leaderEpoch());
    }

    /** Empty if it is for all partitions. */
    Optional<Span> chosen() {
        return selection == ALL ? Optional.empty() : Optional.of(new Span(first(), end() - 1));
    }

    /** Adds new partitions from their beginning, unless the reader has chosen some. */
    void growTo(int partitionCount) {
        if (selection == ALL && partitionCount > positions.length) {
            positions = Arrays.copyOf(positions, checked(partitionCount));
            leaderEpochs = Arrays.copyOf(leaderEpochs, partitionCount);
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
        positions[partition - first()] = offset << 1;
    }

    /** The epoch of the leader that has last confirmed the offset. A later leader finds by it whether the log was truncated (KIP-320). */
    int leaderEpoch(int partition) {
        return leaderEpochs[partition - first()];
    }

    void confirm(int partition, int leaderEpoch) {
        leaderEpochs[partition - first()] = leaderEpoch;
    }

    /** Leaves out the records that are older than this timestamp, also on all later pages. */
    void searchFor(long timestampMs) {
        searchedMs = timestampMs;
    }

    TimeRange times() {
        return TimeRange.since(searchedMs);
    }

    void turnTo(int partition) {
        turn = has(partition) ? partition : first();
    }

    /** All its partitions, in the order in which they are to be read. */
    IntStream inTurn() {
        return IntStream.concat(IntStream.range(turn, end()), IntStream.range(first(), turn));
    }
}
