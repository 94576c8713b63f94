package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Linux's counters of a block device, for all programs that use it. They are NaN for a directory without one. The counters of a process would be too
 * high, because Linux adds a whole folio of up to 2 MB for each change.
 *
 * @param writes requests that the device has received, after Linux has merged them
 */
record DiskCounts(double flushes, double writes, double writtenBytes) {
    private static final double SECTOR_BYTES = 512;

    /** Indexes in the file 'stat' of a block device. */
    private static final int WRITES = 4;

    private static final int WRITTEN_SECTORS = 6;
    private static final int FLUSHES = 15;

    /** Writes back all pages of the directory's file system, and reads the counters of its device. */
    static DiskCounts of(Path directory) throws IOException, InterruptedException {
        ServerProcesses.run("sync", "--file-system", directory.toString());
        String number = ServerProcesses.run("stat", "--format=%Hd:%Ld", directory.toString());
        return ofDevice(Path.of("/sys/dev/block", number.strip()));
    }

    /** Linux counts the flushes of a disk's partition only for the whole disk. */
    static DiskCounts ofDevice(Path device) throws IOException {
        Path disk =
                Files.exists(device.resolve("partition")) ? device.toRealPath().resolve("..") : device;
        return new DiskCounts(
                counter(disk, FLUSHES), counter(device, WRITES), SECTOR_BYTES * counter(device, WRITTEN_SECTORS));
    }

    private static double counter(Path device, int index) throws IOException {
        Path file = device.resolve("stat");
        String[] values = Files.exists(file) ? Files.readString(file).strip().split(" +", -1) : new String[0];
        return index < values.length ? Long.parseLong(values[index]) : Double.NaN;
    }

    DiskCounts since(DiskCounts before) {
        return new DiskCounts(flushes - before.flushes, writes - before.writes, writtenBytes - before.writtenBytes);
    }
}
