package io.millrace.storage.sim;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;

/** A file with its present contents, those that are certain to survive a crash, and the changes between the two. */
final class SimFile implements SimNode {
    static final int SECTOR = 512;

    private byte[] seen = new byte[64];
    private int size;
    private byte[] durable = new byte[0];
    private final List<Change> changes = new ArrayList<>();
    private final BitSet unreadable = new BitSet();
    private boolean forceHasFailed;
    long modifiedMs;

    /** A write at a position, or without bytes a truncation to that length. */
    private static final class Change {
        private final int at;
        private final byte[] bytes;

        Change(int at, byte[] bytes) {
            this.at = at;
            this.bytes = bytes;
        }

        boolean isTruncation() {
            return bytes.length == 0;
        }
    }

    @Override
    public int size() {
        return size;
    }

    byte[] contents() {
        return Arrays.copyOf(seen, size);
    }

    /** As on Linux, a read returns the bytes before an unreadable sector, and fails if there are none. */
    int read(ByteBuffer into, long from) throws IOException {
        if (from >= size) {
            return -1;
        }
        int n = Math.min(into.remaining(), size - (int) from);
        int sector = unreadable.nextSetBit((int) from / SECTOR);
        if (sector >= 0 && n > 0) {
            int start = sector * SECTOR;
            if (start <= from) {
                throw new IOException("Input/output error: simulated, sector " + sector);
            }
            n = Math.min(n, start - (int) from);
        }
        into.put(seen, (int) from, n);
        return n;
    }

    void write(int at, byte[] bytes) {
        if (bytes.length > 0) {
            change(new Change(at, bytes));
        }
    }

    void truncate(int to) {
        if (to < size) {
            change(new Change(to, new byte[0]));
        }
    }

    private void change(Change change) {
        int end = change.isTruncation() ? size + SECTOR : change.at + change.bytes.length;
        int firstSector = Math.ceilDiv(change.at, SECTOR);
        unreadable.clear(firstSector, Math.max(firstSector, end / SECTOR));
        apply(change);
        changes.add(change);
    }

    private void apply(Change change) {
        if (change.isTruncation()) {
            Arrays.fill(seen, Math.min(size, change.at), size, (byte) 0);
            size = Math.min(size, change.at);
            return;
        }
        int end = change.at + change.bytes.length;
        grow(end);
        System.arraycopy(change.bytes, 0, seen, change.at, change.bytes.length);
        size = Math.max(size, end);
    }

    private void grow(int end) {
        if (end > seen.length) {
            seen = Arrays.copyOf(seen, Math.max(end, seen.length * 2));
        }
    }

    /**
     * Flushes the file. After a failed flush the next one reports success without an effect, as Linux does, which has dropped the
     * pages.
     */
    void force() {
        if (!forceHasFailed) {
            durable = Arrays.copyOf(seen, size);
            changes.clear();
        }
    }

    void forceFails() {
        forceHasFailed = true;
    }

    /** Keeps all unflushed changes, none, the first ones, or any of their sectors. */
    private void losePower(Random random) {
        List<Change> pending = List.copyOf(changes);
        backToDurable();
        switch (random.nextInt(5)) {
            case 0 -> {}
            case 1 -> pending.forEach(this::apply);
            case 2, 3 -> loseEnd(pending, random);
            default -> loseSectors(pending, random);
        }
        forceHasFailed = false;
        force();
    }

    private void backToDurable() {
        seen = Arrays.copyOf(durable, Math.max(64, durable.length));
        size = durable.length;
    }

    private void loseEnd(List<Change> pending, Random random) {
        int kept = random.nextInt(pending.size() + 1);
        pending.subList(0, kept).forEach(this::apply);
        if (kept < pending.size() && !pending.get(kept).isTruncation()) {
            Change torn = pending.get(kept);
            for (int at = 0; at < torn.bytes.length; at += SECTOR) {
                int end = Math.min(torn.bytes.length, at + SECTOR);
                if (random.nextBoolean()) {
                    apply(new Change(torn.at + at, Arrays.copyOfRange(torn.bytes, at, end)));
                }
            }
        }
    }

    /** Gives each sector, and the size, the state after a random change. */
    private void loseSectors(List<Change> pending, Random random) {
        List<byte[]> states = new ArrayList<>(List.of(Arrays.copyOf(seen, size)));
        for (Change change : pending) {
            apply(change);
            states.add(Arrays.copyOf(seen, size));
        }
        int newSize = states.get(random.nextInt(states.size())).length;
        byte[] found = new byte[Math.max(64, newSize)];
        for (int at = 0; at < newSize; at += SECTOR) {
            byte[] state = states.get(random.nextInt(states.size()));
            int end = Math.min(Math.min(at + SECTOR, newSize), state.length);
            if (at < end) {
                System.arraycopy(state, at, found, at, end - at);
            }
        }
        seen = found;
        size = newSize;
    }

    /** The next process can flush what a failed flush has left in the page cache. */
    @Override
    public void outliveProcess() {
        forceHasFailed = false;
    }

    @Override
    public void crash(Random random) {
        losePower(random);
    }

    /** Damages the file without an error. */
    void flipBit(int at, int bit) {
        seen[at] ^= (byte) (1 << bit);
        if (at < durable.length) {
            durable[at] ^= (byte) (1 << bit);
        }
    }

    void makeUnreadable(int at) {
        unreadable.set(at / SECTOR);
    }
}
