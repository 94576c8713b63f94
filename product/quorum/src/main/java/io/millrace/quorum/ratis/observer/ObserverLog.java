package io.millrace.quorum.ratis.observer;

import io.millrace.metadata.UnsupportedFeatureLevelException;
import io.millrace.metadata.codec.MetadataFormatException;
import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.QuorumLogState;
import io.millrace.quorum.ratis.state.SnapshotFormatV1;
import io.millrace.system.Crc32c;
import io.millrace.system.DurableFiles;
import io.millrace.system.OsError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata of an observer on its disk: a snapshot and the committed entries after it, in one file. A new snapshot replaces the file
 * atomically. Not thread-safe. Big-endian.
 *
 * <pre>
 *  0  magic    8 bytes of ASCII, MRMETOBS
 *  8  format   int32, 1
 * 12  records  each: length of the body int32, CRC32C of the body int32, body
 *              first body: term int64, index int64, snapshot, see {@link SnapshotFormatV1}
 *              others: the entries of one fetch, see {@link CommittedEntry}
 * </pre>
 *
 * Each record is flushed before the next is written, so only the last can be torn.
 */
public final class ObserverLog {
    private static final Logger LOG = LoggerFactory.getLogger(ObserverLog.class);
    private static final String FILE = "log";
    private static final long MAGIC = 0x4d524d45_544f4253L;
    private static final int FORMAT = 1;
    private static final int FORMAT_OFFSET = 8;
    private static final int RECORDS_OFFSET = 12;
    private static final int RECORD_HEADER_BYTES = 2 * Integer.BYTES;

    /** A small snapshot is not written more often than after this many bytes of entries. */
    private static final long MIN_ENTRY_BYTES = 1 << 20;

    private final Path file;
    private long snapshotBytes;
    private long endBytes;

    ObserverLog(Path directory) {
        file = directory.resolve(FILE);
    }

    /** Returns the state after the last entry, or {@link AppliedState#NONE} if there is no file. Changes nothing. */
    public static AppliedState read(Path directory) throws IOException {
        return new ObserverLog(directory).read();
    }

    /** As {@link #read(Path)}, and truncates a torn write. Flushes the rest, which a killed process may have left in the page cache. */
    AppliedState recover() throws IOException {
        AppliedState state = read();
        if (state.index() >= 0) {
            try (FileChannel channel = open()) {
                if (channel.size() > endBytes) {
                    LOG.warn(
                            "Truncating {} to {} bytes: the {} bytes after them are an incomplete write",
                            file,
                            endBytes,
                            channel.size() - endBytes);
                    channel.truncate(endBytes);
                }
                channel.force(true);
            }
            DurableFiles.flush(directory());
        }
        return state;
    }

    private AppliedState read() throws IOException {
        if (!Files.exists(file)) {
            return AppliedState.NONE;
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.limit() < RECORDS_OFFSET || bytes.getLong() != MAGIC || bytes.getInt() != FORMAT) {
            throw CorruptMetadataException.at(file, FORMAT_OFFSET, "it is damaged, or was written by a newer Millrace");
        }
        try {
            AppliedState state = snapshot(nextBody(bytes).orElseThrow(() -> damaged(RECORDS_OFFSET)));
            snapshotBytes = bytes.position();
            for (Optional<ByteBuffer> body = nextBody(bytes); body.isPresent(); body = nextBody(bytes)) {
                state = replay(state, CommittedEntry.decode(body.get()));
            }
            endBytes = bytes.position();
            return state;
        } catch (MetadataFormatException | UnsupportedFeatureLevelException e) {
            throw new IOException("Metadata in " + file + ": " + e.getMessage(), e);
        }
    }

    private static AppliedState snapshot(ByteBuffer body) {
        return snapshot(new PeerPosition(body.getLong(), body.getLong()), CommittedEntry.toArray(body));
    }

    static AppliedState snapshot(PeerPosition position, byte[] bytes) {
        QuorumLogState state = SnapshotFormatV1.decode(bytes);
        UnsupportedFeatureLevelException.check(state.image().featureLevel());
        return new AppliedState(state, position.term(), position.index());
    }

    private static AppliedState replay(AppliedState before, List<CommittedEntry> entries) {
        AppliedState applied = before;
        for (CommittedEntry entry : entries) {
            QuorumLogState state = applied.state();
            QuorumLogState after = entry.decode()
                    .map(decoded -> state.apply(decoded, entry.term()).after())
                    .orElse(state);
            applied = new AppliedState(after, entry.term(), applied.index() + 1);
        }
        return applied;
    }

    /** Moves behind the next record. Empty at the end of the file, and at a torn write. */
    private Optional<ByteBuffer> nextBody(ByteBuffer bytes) throws IOException {
        int start = bytes.position();
        int available = bytes.remaining() - RECORD_HEADER_BYTES;
        int length = available < 0 ? 0 : bytes.getInt(start);
        if (length <= 0 || length > available) {
            return Optional.empty();
        }
        ByteBuffer body = bytes.slice(start + RECORD_HEADER_BYTES, length);
        if (bytes.getInt(start + Integer.BYTES) == Crc32c.of(body)) {
            bytes.position(start + RECORD_HEADER_BYTES + length);
            return Optional.of(body);
        }
        if (length < available) {
            throw damaged(start);
        }
        return Optional.empty();
    }

    private CorruptMetadataException damaged(int position) {
        return CorruptMetadataException.at(file, position, "a record is damaged");
    }

    /** Replaces everything by a snapshot. Returns when that is durable. */
    void replace(AppliedState state) throws IOException {
        byte[] snapshot = SnapshotFormatV1.encode(state.state());
        ByteBuffer record = record(ByteBuffer.allocate(2 * Long.BYTES + snapshot.length)
                .putLong(state.term())
                .putLong(state.index())
                .put(snapshot)
                .flip());
        ByteBuffer bytes = ByteBuffer.allocate(RECORDS_OFFSET + record.remaining())
                .putLong(MAGIC)
                .putInt(FORMAT)
                .put(record)
                .flip();
        DurableFiles.createDirectory(directory());
        DurableFiles.write(file, bytes);
        snapshotBytes = bytes.limit();
        endBytes = snapshotBytes;
    }

    /** Returns when the entries are durable. Needs a snapshot before them. */
    void append(List<CommittedEntry> entries) throws IOException {
        ByteBuffer record = record(ByteBuffer.wrap(CommittedEntry.encode(entries)));
        try (FileChannel channel = open()) {
            while (record.hasRemaining()) {
                endBytes += channel.write(record, endBytes);
            }
            channel.force(false);
        }
    }

    /** Whether the entries are so large that a snapshot should replace them. */
    boolean isLong() {
        return endBytes - snapshotBytes > Math.max(MIN_ENTRY_BYTES, snapshotBytes);
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    private FileChannel open() throws IOException {
        return OsError.whenFilesCanBeOpened(() -> FileChannel.open(file, StandardOpenOption.WRITE));
    }

    private Path directory() {
        return Objects.requireNonNull(file.getParent());
    }

    private static ByteBuffer record(ByteBuffer body) {
        return ByteBuffer.allocate(RECORD_HEADER_BYTES + body.remaining())
                .putInt(body.remaining())
                .putInt(Crc32c.of(body))
                .put(body)
                .flip();
    }
}
