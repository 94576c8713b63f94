package io.millrace.quorum.local;

import static io.millrace.quorum.local.EntryFormat.COMMAND_OFFSET;
import static io.millrace.quorum.local.EntryFormat.CRC_OFFSET;
import static io.millrace.quorum.local.EntryFormat.DURABLE_VERSION_OFFSET;
import static io.millrace.quorum.local.EntryFormat.LENGTH_OFFSET;
import static io.millrace.quorum.local.EntryFormat.VERSION_OFFSET;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the entries of one command file up to the end or to a torn write. Not thread-safe. */
final class CommandFileReader {
    private final Path file;
    private final ByteBuffer bytes;
    private final long baseVersion;
    private long lastVersion;
    private int position;

    CommandFileReader(Path file, ByteBuffer bytes) throws CorruptMetadataException {
        this.file = file;
        this.bytes = bytes;
        ByteBuffer header = bytes.duplicate();
        baseVersion = FileHeader.read(header, FileHeader.Kind.COMMANDS, file);
        lastVersion = baseVersion;
        position = header.position();
    }

    private CommandFileReader(ByteBuffer bytes, Path file) {
        this.file = file;
        this.bytes = bytes;
        baseVersion = 0;
    }

    /** Returns all valid entries of a file, whatever lies between them. */
    static List<Entry> intactEntries(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        CommandFileReader reader = new CommandFileReader(bytes, file);
        List<Entry> entries = new ArrayList<>();
        int at = FileHeader.BYTES;
        while (at < bytes.limit()) {
            if (reader.isValidEntry(at)) {
                entries.add(new Entry(at, bytes.getLong(at + VERSION_OFFSET), reader.command(at)));
                at += COMMAND_OFFSET + entries.getLast().command.remaining();
            } else {
                at++;
            }
        }
        return entries;
    }

    /** Version of the image that the first entry applies to. */
    long baseVersion() {
        return baseVersion;
    }

    /** End of the last valid entry. */
    int position() {
        return position;
    }

    /** Null at the end of the file and at a torn write. */
    @Nullable
    Entry next() throws CorruptMetadataException {
        if (!isValidEntry(position)) {
            requireTornWrite();
            return null;
        }
        Entry entry = new Entry(position, bytes.getLong(position + VERSION_OFFSET), command(position));
        if (entry.version != lastVersion + 1) {
            throw CorruptMetadataException.at(
                    file, position, "version " + entry.version + " follows version " + lastVersion);
        }
        lastVersion = entry.version;
        position += COMMAND_OFFSET + entry.command.remaining();
        return entry;
    }

    /**
     * Tells a torn write from damage. If the invalid entry had been durable before a later one was written, a crash cannot explain it.
     */
    private void requireTornWrite() throws CorruptMetadataException {
        for (int later = position + 1; later <= bytes.limit() - COMMAND_OFFSET; later++) {
            if (bytes.getLong(later + DURABLE_VERSION_OFFSET) > lastVersion
                    && bytes.getLong(later + VERSION_OFFSET) > lastVersion
                    && isValidEntry(later)) {
                throw CorruptMetadataException.at(
                        file,
                        position,
                        "the entry of version " + (lastVersion + 1) + " is damaged, and valid entries follow at byte "
                                + later);
            }
        }
    }

    private boolean isValidEntry(int start) {
        if (bytes.limit() - start < COMMAND_OFFSET) {
            return false;
        }
        int length = bytes.getInt(start + LENGTH_OFFSET);
        return length >= COMMAND_OFFSET - VERSION_OFFSET
                && length <= bytes.limit() - start - VERSION_OFFSET
                && bytes.getInt(start + CRC_OFFSET) == FileHeader.crc(bytes, start + VERSION_OFFSET, length);
    }

    private ByteBuffer command(int start) {
        int length = bytes.getInt(start + LENGTH_OFFSET) - (COMMAND_OFFSET - VERSION_OFFSET);
        return bytes.slice(start + COMMAND_OFFSET, length);
    }

    /** A valid entry. */
    record Entry(int position, long version, ByteBuffer command) {}
}
