package io.millrace.migration.records;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Lists the records of compacted logs in a temporary file, so that they can be grouped by key with little memory. Used by one thread.
 *
 * <pre>
 *   event  hash of the key: 16 bytes  offset: int64  transaction: int32  in target: int8  tombstone: int8
 * </pre>
 */
final class KeyEvents implements AutoCloseable {
    private static final int BITS_PER_SPLIT = 4;

    /** @param transaction the number that {@link TransactionOutcomes} has given to the record's transaction */
    record Event(UUID key, long offset, int transaction, boolean inTarget, boolean tombstone) {}

    /** Examines all events of some keys. */
    @FunctionalInterface
    interface Examination {
        /** Returns false if there are too many keys. It then gets them again in smaller parts. */
        boolean examine(KeyEvents part) throws IOException;
    }

    private final FileChannel file;
    private final DataOutputStream out;
    private final int usedHashBits;
    private long count;

    KeyEvents() throws IOException {
        this(0);
    }

    private KeyEvents(int usedHashBits) throws IOException {
        this.usedHashBits = usedHashBits;
        this.file = FileChannel.open(
                Files.createTempFile("millrace-verify-", ".keys"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        this.out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    }

    void add(Event event) throws IOException {
        out.writeLong(event.key().getMostSignificantBits());
        out.writeLong(event.key().getLeastSignificantBits());
        out.writeLong(event.offset());
        out.writeInt(event.transaction());
        out.writeBoolean(event.inTarget());
        out.writeBoolean(event.tombstone());
        count++;
    }

    /** Receives events. */
    @FunctionalInterface
    interface Visitor {
        /** Returns false to get no more. */
        boolean visit(Event event) throws IOException;
    }

    /** Reads the events in the order in which they were added. Returns false if the visitor has stopped early. */
    boolean visit(Visitor visitor) throws IOException {
        out.flush();
        var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
        for (long i = 0; i < count; i++) {
            var key = new UUID(in.readLong(), in.readLong());
            if (!visitor.visit(new Event(key, in.readLong(), in.readInt(), in.readBoolean(), in.readBoolean()))) {
                return false;
            }
        }
        return true;
    }

    /** Divides the events by key until the examination accepts each part. */
    void examineInParts(Examination examination) throws IOException {
        if (examination.examine(this)) {
            return;
        }
        List<KeyEvents> parts = new ArrayList<>();
        try {
            while (parts.size() < 1 << BITS_PER_SPLIT) {
                parts.add(new KeyEvents(usedHashBits + BITS_PER_SPLIT));
            }
            visit(event -> {
                long hash = event.key().getMostSignificantBits() >>> usedHashBits;
                parts.get(Math.floorMod(hash, parts.size())).add(event);
                return true;
            });
            file.truncate(0);
            for (KeyEvents part : parts) {
                part.examineInParts(examination);
            }
        } finally {
            for (KeyEvents part : parts) {
                part.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
