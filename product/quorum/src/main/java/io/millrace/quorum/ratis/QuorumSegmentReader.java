package io.millrace.quorum.ratis;

import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of a segment of the Raft log, and tells a torn write at its end from damage. Not thread-safe.
 *
 * <pre>
 *  0  header   "RaftLog1"
 *  8  entries  each: varint, length of the entry; the entry, a LogEntryProto; int32, CRC32C of both
 *     padding  zeros: Ratis allocates space before it writes entries
 * </pre>
 *
 * <p>Ratis flushes at least every {@link #MAX_UNFLUSHED_ENTRIES} entries. Of the entries after the last flush, a power loss can leave any pages,
 * and zeros in place of the others.
 */
final class QuorumSegmentReader {
    /** Configured in {@link RatisProperties}. */
    static final int MAX_UNFLUSHED_ENTRIES = 128;

    static final String MAGIC = "RaftLog1";

    private static final byte[] HEADER = MAGIC.getBytes(StandardCharsets.US_ASCII);
    private static final int CRC_BYTES = 4;
    private static final int PAGE_BYTES = 4096;
    private static final int VARINT_BITS = 7;
    private static final int MAX_LENGTH_BYTES = 4;
    /** First byte of each entry: its term, field 1 as a varint. */
    private static final byte TERM_TAG = 0x08;

    private final QuorumSegmentFile segment;
    private final boolean isLast;
    private final ByteBuffer bytes;
    private long lastIndex;
    private int position;

    /** @param isLast whether this is the last segment. Only its end may have a torn write */
    QuorumSegmentReader(QuorumSegmentFile segment, boolean isLast) throws IOException {
        this.segment = segment;
        this.isLast = isLast;
        bytes = ByteBuffer.wrap(Files.readAllBytes(segment.path()));
        lastIndex = segment.first() - 1;
        boolean hasHeader =
                bytes.limit() >= HEADER.length && bytes.slice(0, HEADER.length).equals(ByteBuffer.wrap(HEADER));
        position = hasHeader ? HEADER.length : 0;
    }

    /**
     * Returns the next entry, or null after the last.
     *
     * @throws CorruptMetadataException if an entry that had been flushed is damaged
     */
    @Nullable
    LogEntryProto next() throws IOException {
        if (lastIndex == segment.last()) {
            return null;
        }
        int end = position == 0 ? -1 : endOfEntry(position);
        if (end < 0) {
            requireEnd();
            return null;
        }
        LogEntryProto entry = entry(position, end);
        if (entry.getIndex() != lastIndex + 1) {
            throw damaged("entry " + entry.getIndex() + " follows entry " + lastIndex);
        }
        lastIndex = entry.getIndex();
        position = end;
        return entry;
    }

    /** Returns all remaining entries. */
    List<LogEntryProto> rest() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        for (@Nullable LogEntryProto entry = next(); entry != null; entry = next()) {
            entries.add(entry);
        }
        return entries;
    }

    /** End of the last valid entry. */
    int position() {
        return position;
    }

    /** Size of a torn write after the last valid entry. 0 if there is only padding. */
    int tornBytes() {
        return isZero(position, bytes.limit()) ? 0 : bytes.limit() - position;
    }

    /** Checks that only padding or a torn write follows. */
    private void requireEnd() throws IOException {
        if (!segment.isOpen()) {
            // Ratis truncates a segment before it renames it, and checks itself whether entries are missing at the end
            if (isLast && position == bytes.limit()) {
                return;
            }
            throw damaged("entry " + (lastIndex + 1) + " is damaged or missing");
        }
        if (isZero(position, bytes.limit())) {
            return;
        }
        if (!isLast) {
            throw damaged("entry " + (lastIndex + 1) + " is damaged, and another segment follows");
        }
        for (int later = position + 1; later < bytes.limit(); later++) {
            int end = endOfEntry(later);
            if (end > 0 && !isTornBefore(later, entry(later, end).getIndex())) {
                throw damaged("entry " + (lastIndex + 1) + " is damaged, and valid entries follow at byte " + later);
            }
        }
    }

    /** Whether a power loss explains a valid entry after an invalid one: neither was flushed, and a page between them was not written. */
    private boolean isTornBefore(int later, long index) {
        if (position == 0 || index <= lastIndex || index > lastIndex + MAX_UNFLUSHED_ENTRIES) {
            return false;
        }
        for (int page = position / PAGE_BYTES * PAGE_BYTES; page + PAGE_BYTES <= later; page += PAGE_BYTES) {
            if (isZero(Math.max(page, position), page + PAGE_BYTES)) {
                return true;
            }
        }
        return false;
    }

    private boolean isZero(int from, int to) {
        for (int at = from; at < to; at++) {
            if (bytes.get(at) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the end of the entry that starts at this position, or -1 if there is no valid one. */
    private int endOfEntry(int start) {
        int at = start;
        int length = 0;
        boolean more = true;
        for (int shift = 0; more; shift += VARINT_BITS) {
            if (at == bytes.limit() || at - start == MAX_LENGTH_BYTES) {
                return -1;
            }
            byte next = bytes.get(at++);
            length |= (next & 0x7f) << shift;
            more = next < 0;
        }
        if (length == 0 || length > bytes.limit() - at - CRC_BYTES || bytes.get(at) != TERM_TAG) {
            return -1;
        }
        return bytes.getInt(at + length) == Crc32c.of(bytes.slice(start, at + length - start))
                ? at + length + CRC_BYTES
                : -1;
    }

    private LogEntryProto entry(int start, int end) throws IOException {
        int endOfLength = start;
        while (bytes.get(endOfLength) < 0) {
            endOfLength++;
        }
        byte[] entry = new byte[end - CRC_BYTES - endOfLength - 1];
        bytes.get(endOfLength + 1, entry);
        return LogEntryProto.parseFrom(entry);
    }

    private CorruptMetadataException damaged(String problem) {
        return CorruptMetadataException.at(segment.path(), position, problem);
    }
}
