package io.millrace.storage.sim;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.Preallocator;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A file system in memory that can crash, have faults and fill up. Each top-level directory is a volume. Channels that were
 * opened before a crash fail after it. Used by one thread.
 */
public final class SimDisk implements Disk {
    private static final long TOTAL_BYTES = 1L << 40;

    private final SimDirectory root;
    private final LongSupplier clock;
    private final Random random;
    private final Map<String, Long> capacities;
    private final SimFaults faults = new SimFaults();
    private long usableBytes = TOTAL_BYTES;
    private boolean shortWrites;
    private boolean outdated;
    private boolean congested;
    private int openFiles;
    private int openFilesMax;
    private Consumer<Path> onFlush = _ -> {};
    private LongConsumer onForceRange = _ -> {};

    private Consumer<Path> renamed = _ -> {};

    public SimDisk(LongSupplier clock, Random random) {
        this(new SimDirectory(Comparator.naturalOrder()), clock, random, new HashMap<>());
    }

    /** Returns a disk that preserves the case of names but ignores it, as those of macOS and Windows do. */
    public static SimDisk ignoringCase(LongSupplier clock, Random random) {
        return new SimDisk(new SimDirectory(String.CASE_INSENSITIVE_ORDER), clock, random, new HashMap<>());
    }

    private SimDisk(SimDirectory root, LongSupplier clock, Random random, Map<String, Long> capacities) {
        this.root = root;
        this.clock = clock;
        this.random = random;
        this.capacities = capacities;
    }

    /** Returns the disk after a power failure. */
    public SimDisk afterPowerFailure() {
        outdated = true;
        root.crash(random);
        return next();
    }

    /** Returns the disk after the process was killed. The page cache survives. */
    public SimDisk afterKill() {
        outdated = true;
        root.outliveProcess();
        return next();
    }

    private SimDisk next() {
        SimDisk next = new SimDisk(root, clock, random, capacities);
        next.shortWrites = shortWrites;
        return next;
    }

    /** Throws {@link SimulatedCrash} at the n-th change from now. A random part of that change is done. */
    public void crashAtChange(int n) {
        faults.crashAtChange(n);
    }

    /** Whether the crash of {@link #crashAtChange} has happened. */
    public boolean hasCrashed() {
        return faults.hasCrashed();
    }

    /** Lets all changes fail from the n-th one from now on. */
    public void failAtChange(int n) {
        faults.failAtChange(n);
    }

    /** Adds a fault until the next crash. */
    public void add(SimFault fault) {
        faults.add(fault);
    }

    /** Removes all faults. */
    public void repair() {
        faults.clear();
    }

    /** Calls a listener with the paths of each change before it is made, until the next crash. */
    public void onChange(Consumer<Path> listener) {
        faults.onChange(listener);
    }

    /** Calls a listener with each file or directory that is flushed, until the next crash. */
    public void onFlush(Consumer<Path> listener) {
        onFlush = listener;
    }

    /** Number of changes so far. */
    public int changes() {
        return faults.changes();
    }

    /** Sets whether a write may write fewer bytes than requested. */
    public void shortWrites(boolean may) {
        shortWrites = may;
    }

    /** Sets the size of a volume. A crash does not change it. */
    public void capacity(String topDirectory, long bytes) {
        capacities.put(topDirectory, bytes);
    }

    /** Whether any volume has a limited size. */
    public boolean isLimited() {
        return capacities.values().stream().anyMatch(bytes -> bytes < Long.MAX_VALUE);
    }

    /** Returns the used bytes of a volume. */
    public int usedBytes(String topDirectory) {
        SimNode node = root.find(topDirectory);
        return node == null ? 0 : node.size();
    }

    /** Flips a bit of a file without an error. */
    public void flipBit(Path file, int at, int bit) throws IOException {
        file(file).flipBit(at, bit);
    }

    /** Lets reads of the sector with a position fail with EIO, also after a crash, until the sector is written or removed. */
    public void makeUnreadable(Path file, int at) throws IOException {
        file(file).makeUnreadable(at);
    }

    /** Returns a copy of all files, whatever faults the disk has. */
    public NavigableMap<Path, byte[]> contents() {
        NavigableMap<Path, byte[]> files = new TreeMap<>();
        collect(Path.of("/"), root, files);
        return files;
    }

    private static void collect(Path path, SimNode node, Map<Path, byte[]> files) {
        if (node instanceof SimDirectory directory) {
            directory.entries().forEach((name, child) -> collect(path.resolve(name), child, files));
        } else if (node instanceof SimFile file) {
            files.put(path, file.contents());
        }
    }

    /** Removes a file or a whole directory, durably. */
    public void lose(Path path) throws IOException {
        parentOf(path).remove(nameOf(path));
        parentOf(path).sync();
    }

    /** Creates or replaces a file, durably and also on a full volume. */
    public void replace(Path path, byte[] contents) throws IOException {
        createDirectories(path.resolveSibling(""));
        SimFile file = new SimFile();
        write(file, 0, contents, contents.length);
        file.force();
        parentOf(path).add(nameOf(path), file);
        for (Path above = path.getParent(); above != null; above = above.getParent()) {
            directory(above).sync();
        }
    }

    boolean operate(SimOp operation, Path path) throws IOException {
        requireCurrent();
        return faults.operate(operation, path);
    }

    boolean change(SimOp operation, Path path) throws IOException {
        requireCurrent();
        return faults.change(operation, path);
    }

    private void requireCurrent() throws IOException {
        if (outdated) {
            throw new IOException("this disk is from before the crash");
        }
    }

    /** Writes all bytes or some of them, and returns the number. A crash or failure leaves a random part. */
    int write(Path path, SimFile file, int at, byte[] bytes) throws IOException {
        int room = room(path, file, at, bytes.length);
        if (room == 0 && bytes.length > 0) {
            throw new IOException("No space left on device: simulated, " + path);
        }
        int n = shortWrites && room > 1 && random.nextInt(8) == 0 ? 1 + random.nextInt(room) : room;
        boolean done;
        try {
            done = change(SimOp.WRITE, path);
        } catch (IOException | SimulatedCrash e) {
            write(file, at, bytes, random.nextInt(n + 1));
            throw e;
        }
        if (done) {
            write(file, at, bytes, n);
        }
        return n;
    }

    private void write(SimFile file, int at, byte[] bytes, int n) {
        file.write(at, Arrays.copyOf(bytes, n));
        file.modifiedMs = clock.getAsLong();
    }

    private int room(Path path, SimFile file, int at, int length) {
        String volume = path.getName(0).toString();
        long capacity = capacities.getOrDefault(volume, Long.MAX_VALUE);
        if (capacity == Long.MAX_VALUE) {
            return length;
        }
        long growth = Math.max(0, capacity - usedBytes(volume));
        return (int) Math.max(0, Math.min(length, file.size() + growth - at));
    }

    /** Appends zeros up to a size. A full volume, a crash or a failure leaves a part of them. */
    void extend(Path path, long to) throws IOException {
        operate(SimOp.PREALLOCATE, path);
        SimFile file = file(path);
        while (file.size() < to) {
            write(path, file, file.size(), new byte[Math.toIntExact(to - file.size())]);
        }
    }

    void force(Path path, SimFile file) throws IOException {
        onFlush.accept(path);
        boolean done;
        try {
            done = change(SimOp.FORCE, path);
        } catch (IOException e) {
            file.forceFails();
            throw e;
        }
        if (done) {
            file.force();
        }
    }

    private SimDirectory directory(Path path) throws IOException {
        SimNode node = root;
        for (Path name : path) {
            node = node instanceof SimDirectory directory ? directory.find(name.toString()) : null;
        }
        if (node instanceof SimDirectory directory) {
            return directory;
        }
        throw new NoSuchFileException(path.toString());
    }

    private SimDirectory parentOf(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null ? root : directory(parent);
    }

    private static String nameOf(Path path) {
        return String.valueOf(path.getFileName());
    }

    private SimFile file(Path path) throws IOException {
        if (parentOf(path).find(nameOf(path)) instanceof SimFile file) {
            return file;
        }
        throw new NoSuchFileException(path.toString());
    }

    @Override
    public FileChannel openToRead(Path file) throws IOException {
        operate(SimOp.OPEN, file);
        return open(file);
    }

    @Override
    public FileChannel openToWrite(Path file) throws IOException {
        SimDirectory parent = parentOf(file);
        if (parent.find(nameOf(file)) == null) {
            change(SimOp.OPEN, file);
            parent.add(nameOf(file), new SimFile());
        } else {
            operate(SimOp.OPEN, file);
        }
        return open(file);
    }

    private FileChannel open(Path file) throws IOException {
        var channel = new SimChannel(this, file, file(file));
        openFilesMax = Math.max(openFilesMax, ++openFiles);
        return channel;
    }

    void closed() {
        openFiles--;
    }

    /** Returns the highest number of files that were open at once since the last call. */
    public int takeOpenFilesMax() {
        int max = openFilesMax;
        openFilesMax = openFiles;
        return max;
    }

    /** Has the faults of a flush. */
    @Override
    public void forceRange(FileChannel file, long from, long bytes) throws IOException {
        onForceRange.accept(from);
        file.force(false);
    }

    public void onForceRange(LongConsumer position) {
        onForceRange = position;
    }

    @Override
    public Optional<Preallocator> preallocator(Path directory) {
        return Optional.of(new SimPreallocator(this));
    }

    @Override
    public void createDirectories(Path path) throws IOException {
        SimDirectory at = root;
        for (Path name : path) {
            SimNode next = at.find(name.toString());
            if (next == null) {
                change(SimOp.OPEN, path);
                next = at.newChild();
                at.add(name.toString(), next);
            }
            at = (SimDirectory) next;
        }
    }

    @Override
    public boolean exists(Path path) {
        try {
            return parentOf(path).find(nameOf(path)) != null;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public boolean isDirectory(Path path) {
        try {
            return parentOf(path).find(nameOf(path)) instanceof SimDirectory;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public List<String> list(Path path) throws IOException {
        operate(SimOp.OPEN, path);
        return List.copyOf(directory(path).entries().keySet());
    }

    @Override
    public long size(Path file) throws IOException {
        requireCurrent();
        return file(file).size();
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        requireCurrent();
        return file(file).modifiedMs;
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        boolean done = change(SimOp.RENAME, from);
        faults.announce(to);
        if (!exists(from)) {
            throw new NoSuchFileException(from.toString());
        }
        if (done) {
            parentOf(from).move(nameOf(from), parentOf(to), nameOf(to));
        }
        if (!isDirectory(to)) {
            renamed.accept(to);
        }
    }

    /** Sets a listener for the new names of files, which sees those that exist only for a moment. */
    public void onRename(Consumer<Path> listener) {
        renamed = listener;
    }

    @Override
    public void delete(Path path) throws IOException {
        if (change(SimOp.DELETE, path) && exists(path)) {
            parentOf(path).remove(nameOf(path));
        }
    }

    @Override
    public void syncDirectory(Path path) throws IOException {
        onFlush.accept(path);
        if (change(SimOp.SYNC_DIRECTORY, path)) {
            directory(path).sync();
        }
    }

    @Override
    public long totalBytes(Path directory) {
        return capacities.getOrDefault(directory.getName(0).toString(), TOTAL_BYTES);
    }

    @Override
    public long usableBytes(Path directory) {
        String volume = directory.getName(0).toString();
        return Math.min(usableBytes, capacities.getOrDefault(volume, Long.MAX_VALUE) - usedBytes(volume));
    }

    /** Sets whether the disk reports a long queue of writes. */
    public void congested(boolean isCongested) {
        congested = isCongested;
    }

    boolean isCongested() {
        return congested;
    }

    /** Sets the free space that the disk reports at most. */
    public void usableBytes(long bytes) {
        usableBytes = bytes;
    }

    @Override
    public AutoCloseable lock(Path file) throws IOException {
        return openToWrite(file);
    }
}
