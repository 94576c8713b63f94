package io.millrace.simulation.files;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.simulation.check.SimulatedRecords;
import io.millrace.simulation.cluster.BrokerComponents;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.runtime.Trace;
import io.millrace.storage.log.Volume;
import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Applies faults to the files of one host while its broker is down. Keeps snapshots as the source of older versions. */
public final class FaultyDisk {
    private static final int SECTOR_BYTES = 512;
    private static final Path TOPICS = BrokerComponents.DIRECTORY.resolve(Volume.TOPICS);

    private final SimulatedHost host;
    private final Random random;
    private final Trace trace;
    private final List<DiskSnapshot> snapshots = new ArrayList<>();

    public FaultyDisk(Cluster cluster, SimulatedHost host) {
        this.host = host;
        random = cluster.timeline().random();
        trace = cluster.trace();
    }

    public void takeSnapshot() {
        snapshots.add(DiskSnapshot.of(host));
    }

    /** Returns a condition that is true once the broker has created a file of this kind. */
    public BooleanSupplier watchFor(FileKind kind) {
        AtomicBoolean exists = new AtomicBoolean();
        onChangeBeside(kind, () -> exists.set(true));
        return exists::get;
    }

    /** Lets the broker crash at one of its changes while a file of this kind exists. */
    public void crashBeside(FileKind kind) {
        onChangeBeside(kind, () -> {
            if (random.nextInt(4) == 0) {
                host.disk().crashAtChange(1);
            }
        });
    }

    private void onChangeBeside(FileKind kind, Runnable action) {
        SimDisk disk = host.disk();
        Set<Path> files = new HashSet<>();
        disk.onChange(path -> {
            files.removeIf(file -> !disk.exists(file));
            if (!files.isEmpty()) {
                action.run();
            }
            if (kind.matches(path)) {
                files.add(path);
            }
        });
    }

    /** Without producer snapshots, the start reads all segments. */
    public void damageRecordsThatTheStartReads() {
        apply(FileKind.OLDEST_SEGMENT, FileFault.WRONG_BIT);
        boolean hasSnapshots = true;
        while (hasSnapshots) {
            hasSnapshots = apply(FileKind.PRODUCER_SNAPSHOT, FileFault.MISSING);
        }
    }

    /** Applies any fault to any kind of file that the disk has. Prefers temporary files, which are rare. */
    public boolean applyAny() {
        List<FileKind> kinds = shuffled(List.of(FileKind.values()));
        if (random.nextBoolean()) {
            kinds.sort(Comparator.comparing(kind -> !kind.isTemporary()));
        }
        for (FileKind kind : kinds) {
            if (apply(
                    kind,
                    shuffled(Arrays.stream(FileFault.values())
                                    .filter(kind::canHave)
                                    .toList())
                            .getFirst())) {
                return true;
            }
        }
        return false;
    }

    /** Hits one file of a kind in each partition, or sometimes in only one. Returns false if no file is suitable. */
    public boolean apply(FileKind kind, FileFault fault) {
        DiskSnapshot now = DiskSnapshot.of(host);
        boolean hitsAll = random.nextInt(4) > 0;
        boolean isHit = false;
        try {
            if (kind == FileKind.DATA_DIRECTORY) {
                return hitDirectory(BrokerComponents.DIRECTORY, fault);
            }
            for (var directory : shuffled(now.byDirectory().entrySet())) {
                if (hitsAll || !isHit) {
                    isHit |= kind == FileKind.PARTITION_DIRECTORY
                            ? directory.getKey().startsWith(TOPICS) && hitDirectory(directory.getKey(), fault)
                            : hitOneOf(kind.among(directory.getValue()), fault, now);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return isHit;
    }

    private boolean hitDirectory(Path directory, FileFault fault) throws IOException {
        trace.add("FILE FAULT on broker %d: %s is %s", host.id(), directory, fault);
        SimDisk disk = host.disk();
        if (fault == FileFault.MISSING) {
            disk.lose(directory);
        } else if (fault == FileFault.EMPTY) {
            for (String name : disk.list(directory)) {
                disk.lose(directory.resolve(name));
            }
        } else {
            DiskSnapshot older = shuffled(snapshots).getFirst();
            older.restore(disk, directory);
            if (directory.equals(BrokerComponents.DIRECTORY)) {
                host.rewindMetadata(older.metadataEntries());
            }
        }
        return true;
    }

    private boolean hitOneOf(List<Path> files, FileFault fault, DiskSnapshot now) throws IOException {
        for (Path file : shuffled(files)) {
            byte[] before = now.contentsOf(file);
            byte[] after = before.length == 0 ? before : changed(file, before, fault);
            int first = Arrays.mismatch(before, after);
            if (fault == FileFault.MISSING) {
                host.disk().lose(file);
            } else if (first >= 0) {
                host.disk().replace(file, after);
            } else {
                continue;
            }
            trace.add(
                    "FILE FAULT on broker %d: %s is %s from byte %d of %d",
                    host.id(), file, fault, first, before.length);
            return true;
        }
        return false;
    }

    private byte[] changed(Path file, byte[] before, FileFault fault) {
        int at = random.nextInt(usedBytes(before));
        int batch = FileKind.NEWEST_SEGMENT.matches(file) ? startOfBatch(before, at) : -1;
        byte[] after = before.clone();
        return switch (fault) {
            case MISSING, EMPTY -> new byte[0];
            // A segment that ends between two batches looks complete.
            case CUT -> Arrays.copyOf(before, batch > 0 && random.nextBoolean() ? batch : at);
            case WRONG_BIT -> {
                // No client could notice a wrong base offset or leader epoch before the broker does.
                boolean isUnprotected = batch >= 0 && at - batch < RecordBatchFormat.MAGIC;
                int chosen = isUnprotected ? batch + RecordBatchFormat.LENGTH + random.nextInt(Integer.BYTES) : at;
                after[Math.min(chosen, after.length - 1)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                // Behind earlier damage, the start of the batch is not known.
                yield batch >= 0 && batch == startOfBatch(before, before.length) ? before : after;
            }
            case ZEROED_SECTOR -> {
                int from = at - at % SECTOR_BYTES;
                Arrays.fill(after, from, Math.min(after.length, from + SECTOR_BYTES), (byte) 0);
                yield after;
            }
            case OLDER_VERSION ->
                shuffled(snapshots).stream()
                        .map(snapshot -> snapshot.files().getOrDefault(file, before))
                        .filter(older -> !Arrays.equals(older, before))
                        .findFirst()
                        .orElse(before);
        };
    }

    /** Leaves out the zeros of preallocated space, but returns at least 1. */
    private static int usedBytes(byte[] contents) {
        int used = contents.length;
        while (used > 1 && contents[used - 1] == 0) {
            used--;
        }
        return used;
    }

    private static int startOfBatch(byte[] segment, int position) {
        return SimulatedRecords.intact(ByteBuffer.wrap(segment, 0, position)).limit();
    }

    private <T> List<T> shuffled(Collection<T> values) {
        List<T> shuffled = new ArrayList<>(values);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }
}
