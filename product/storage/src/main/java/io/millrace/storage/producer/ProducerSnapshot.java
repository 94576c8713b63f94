package io.millrace.storage.producer;

import io.millrace.system.Crc32c;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the producer states of a log as a file in Kafka's format, big-endian.
 *
 * <pre>
 *  0  2  version (1)
 *  2  4  CRC-32C of everything behind it
 *  6  4  number of entries
 * 10     entries of 46 bytes:
 *          0  8  producer id
 *          8  2  producer epoch
 *         10  4  last sequence              -1: no batch
 *         14  8  last offset                -1: no batch
 *         22  4  offset delta
 *         26  8  time of the producer's last activity in ms. For older batches: their largest timestamp
 *         34  4  coordinator epoch          -1: none
 *         38  8  first offset of the open transaction, -1: none
 * </pre>
 *
 * Kafka writes one entry per producer, for its last batch. Millrace writes one for each batch that it keeps, the newest last, and so
 * recognises retries of older batches after a restart, too. Kafka can read such a file and uses the last entry of each producer.
 */
public final class ProducerSnapshot {
    private static final short VERSION = 1;
    private static final int CRC = 2;
    private static final int COUNT = 6;
    private static final int ENTRIES = 10;
    private static final int ENTRY_SIZE = 46;

    private ProducerSnapshot() {}

    /** A batch of a producer. The batch is null if the producer has none in its epoch. */
    public record Entry(
            long producerId,
            short epoch,
            @Nullable ProducedBatch batch,
            long timestampMs,
            int coordinatorEpoch,
            long transactionStart) {}

    static void addEntries(long id, ProducerState state, Consumer<Entry> entries) {
        for (int i = 0; i < state.count() - 1; i++) {
            ProducedBatch batch = state.batch(i);
            entries.accept(new Entry(
                    id,
                    state.epoch(),
                    batch,
                    batch.timestampMs(),
                    state.coordinatorEpoch(),
                    ProducerState.NO_TRANSACTION));
        }
        entries.accept(new Entry(
                id,
                state.epoch(),
                state.isEmpty() ? null : state.batch(state.count() - 1),
                state.lastActiveMs(),
                state.coordinatorEpoch(),
                state.transactionStart()));
    }

    /** Returns the contents of the file. */
    public static ByteBuffer write(ProducerStates states) {
        int count = states.entryCount();
        ByteBuffer file = ByteBuffer.allocate(ENTRIES + count * ENTRY_SIZE);
        file.putShort(VERSION).putInt(0).putInt(count);
        states.forEachEntry(entry -> put(entry, file));
        file.flip();
        return file.putInt(CRC, crc(file));
    }

    private static void put(Entry entry, ByteBuffer file) {
        ProducedBatch batch = entry.batch();
        file.putLong(entry.producerId()).putShort(entry.epoch());
        if (batch == null) {
            file.putInt(ProducedBatch.NO_SEQUENCE).putLong(-1).putInt(0);
        } else {
            file.putInt(batch.lastSequence()).putLong(batch.lastOffset()).putInt(batch.offsetDelta());
        }
        file.putLong(entry.timestampMs()).putInt(entry.coordinatorEpoch()).putLong(entry.transactionStart());
    }

    /**
     * Restores a file's contents into empty states.
     *
     * @return false if the file is damaged. The states are then unchanged
     */
    public static boolean read(ByteBuffer file, ProducerStates into) {
        return forEachEntry(file, into::restore);
    }

    /** Returns a file's entries, empty if the file is damaged. */
    public static Optional<List<Entry>> entries(ByteBuffer file) {
        List<Entry> entries = new ArrayList<>();
        return forEachEntry(file, entries::add) ? Optional.of(entries) : Optional.empty();
    }

    public static boolean isValid(ByteBuffer file) {
        return file.limit() >= ENTRIES
                && file.getShort(0) == VERSION
                && file.getInt(CRC) == crc(file)
                && (file.limit() - ENTRIES) % ENTRY_SIZE == 0
                && file.getInt(COUNT) == (file.limit() - ENTRIES) / ENTRY_SIZE;
    }

    private static boolean forEachEntry(ByteBuffer file, Consumer<Entry> action) {
        if (!isValid(file)) {
            return false;
        }
        for (int at = ENTRIES; at < file.limit(); at += ENTRY_SIZE) {
            action.accept(entry(file.slice(at, ENTRY_SIZE)));
        }
        return true;
    }

    private static Entry entry(ByteBuffer from) {
        long id = from.getLong();
        short epoch = from.getShort();
        int lastSequence = from.getInt();
        long lastOffset = from.getLong();
        int offsetDelta = from.getInt();
        long timestampMs = from.getLong();
        ProducedBatch batch =
                lastOffset < 0 ? null : new ProducedBatch(lastSequence, lastOffset, offsetDelta, timestampMs);
        return new Entry(id, epoch, batch, timestampMs, from.getInt(), from.getLong());
    }

    private static int crc(ByteBuffer file) {
        return Crc32c.of(file.slice(COUNT, file.limit() - COUNT));
    }
}
