package io.millrace.remote.log;

import io.millrace.remote.store.ObjectStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * A manifest, or one of the pages that it refers to. Immutable. These are the contents of its {@link ObjectFormat}. A string is a
 * length of two bytes and UTF-8.
 *
 * <pre>
 * object  = count int32, entries in the order of their offsets
 * entry   = level int8, key string, baseOffset int64, endOffset int64, sizeInBytes int64, maxTimestampMs int64, segment or page
 * segment = retentionTimestampMs int64, lastLeaderEpoch int32     at level 0; the key has no suffix
 * page    = segmentCount int64                                    at higher levels
 * </pre>
 */
public record ManifestPage(List<ManifestEntry> entries) {
    /** "MRMF" */
    private static final ObjectFormat FORMAT = new ObjectFormat(0x4d524d46, (short) 1);

    private static final int ENTRY_HEAP_BYTES = 240;

    public ManifestPage {
        entries = List.copyOf(entries);
    }

    /** @throws DamagedObjectException if the object is no intact page */
    public static ManifestPage read(ObjectStore store, String key) throws IOException {
        ManifestPage page =
                FORMAT.read(store, key, in -> new ManifestPage(ObjectFormat.list(in, ManifestPage::readEntry)));
        long endOffset = page.entries.isEmpty() ? 0 : page.entries.getLast().endOffset();
        if (ObjectNames.parse(key).filter(name -> name.endOffset() != endOffset).isPresent()) {
            throw new DamagedObjectException(key, "it has the contents of another object, up to offset " + endOffset);
        }
        return page;
    }

    /** Returns an estimate for caches. */
    public long heapBytes() {
        return ENTRY_HEAP_BYTES * (entries.size() + 1L);
    }

    void write(ObjectStore store, String key) throws IOException {
        FORMAT.write(store, key, out -> {
            out.writeInt(entries.size());
            for (ManifestEntry entry : entries) {
                writeEntry(out, entry);
            }
        });
    }

    private static void writeEntry(DataOutputStream out, ManifestEntry entry) throws IOException {
        switch (entry) {
            case RemoteSegment segment -> {
                writeRange(out, segment.stem(), segment);
                out.writeLong(segment.retentionTimestampMs());
                out.writeInt(segment.lastLeaderEpoch());
            }
            case PageReference page -> {
                writeRange(out, page.key(), page);
                out.writeLong(page.segmentCount());
            }
        }
    }

    private static void writeRange(DataOutputStream out, String key, ManifestEntry entry) throws IOException {
        out.writeByte(entry.level());
        out.writeUTF(key);
        out.writeLong(entry.baseOffset());
        out.writeLong(entry.endOffset());
        out.writeLong(entry.sizeInBytes());
        out.writeLong(entry.maxTimestampMs());
    }

    private static ManifestEntry readEntry(DataInputStream in) throws IOException {
        int level = in.readByte();
        String key = in.readUTF();
        long baseOffset = in.readLong();
        long endOffset = in.readLong();
        long sizeInBytes = in.readLong();
        long maxTimestampMs = in.readLong();
        return level == 0
                ? new RemoteSegment(
                        key, baseOffset, endOffset, sizeInBytes, maxTimestampMs, in.readLong(), in.readInt())
                : new PageReference(key, level, baseOffset, endOffset, sizeInBytes, in.readLong(), maxTimestampMs);
    }
}
