package io.millrace.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Prerequisite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A small file system that is mounted for one test. */
final class MountedVolume implements AutoCloseable {
    /** Matches the errors that a broker logs when a volume is full or fails. */
    static final String DISK_ERRORS = "(IO|Io|FileSystem|KafkaStorage)Exception";

    private final Path path;
    private final List<Path> mounted = new ArrayList<>();

    private MountedVolume(Path path) {
        this.path = path;
    }

    static void prerequisite() {
        Prerequisite.command("mkfs.ext4");
        Prerequisite.command("filefrag");
        Prerequisite.command("fsfreeze");
        Prerequisite.probe(
                "permission to mount file systems (root)",
                "sh",
                "-c",
                "d=$(mktemp -d) && mount -t tmpfs -o size=1m none $d && umount $d");
    }

    /** Mounts a tmpfs. */
    static MountedVolume inMemory(int megabytes) {
        MountedVolume volume = new MountedVolume(createMountPoint());
        volume.mount(volume.path, "-t", "tmpfs", "-o", "size=" + megabytes + "m", "none");
        return volume;
    }

    /**
     * Mounts an ext4 file system that is larger than its disk. It accepts writes beyond the size of the disk, and they fail when the kernel
     * writes them back.
     */
    static MountedVolume thin(int megabytes, int diskMegabytes) {
        MountedVolume disk = inMemory(diskMegabytes);
        Path image = disk.path.resolve("image");
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength((long) megabytes << 20);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run("mkfs.ext4", "-q", "-O", "^has_journal", "-E", "nodiscard", image.toString());
        MountedVolume volume = new MountedVolume(createMountPoint());
        volume.mounted.addAll(disk.mounted);
        volume.mount(volume.path, "-o", "loop", image.toString());
        volume.allocateUpwards();
        return volume;
    }

    /** Otherwise ext4 puts the first blocks of small files into an area of their own, which can lie behind their other blocks. */
    private void allocateUpwards() {
        String device = device();
        Path setting = Path.of("/sys/fs/ext4", device.substring(device.lastIndexOf('/') + 1), "mb_stream_req");
        try {
            Files.writeString(setting, "0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String device() {
        return ForkedCommand.of("findmnt", "-n", "-o", "SOURCE", path.toString())
                .run()
                .assertSucceeded()
                .out()
                .strip();
    }

    /** Enlarges the disk below the file system. Writes that have failed before are still lost. */
    void growDisk(int megabytes) {
        run("mount", "-o", "remount,size=" + megabytes + "m", mounted.getFirst().toString());
        // The kernel reports a failed writeback to the next fsync of the file, even in another process.
        var _ = ForkedCommand.of("find", path.toString(), "-exec", "sync", "{}", "+")
                .run();
    }

    /**
     * Truncates the disk where the second half of a file begins, so that reads from there fail with EIO. The middle is looked up in the
     * list of extents, because the first blocks of a file that started with small writes are apart from the others.
     */
    void loseSecondHalfOf(Path file) {
        run("sync", "-f", file.toString());
        String extents = ForkedCommand.of("filefrag", "-b4096", "-v", file.toString())
                .run()
                .out();
        long middle = file.toFile().length() / 4096 / 2;
        long block = 0;
        long highest = 0;
        var extent = Pattern.compile("(?m)^\\s*\\d+:\\s+(\\d+)\\.\\.\\s*\\d+:\\s+(\\d+)\\.\\.")
                .matcher(extents);
        while (extent.find() && Long.parseLong(extent.group(1)) <= middle) {
            long begin = Long.parseLong(extent.group(2));
            block = begin + middle - Long.parseLong(extent.group(1));
            highest = Math.max(highest, begin);
        }
        assertThat(block).as("first half below the second: %s", extents).isGreaterThan(highest);
        shrinkDisk(block * 4096);
        run("dd", "if=" + file, "iflag=nocache", "count=0", "status=none"); // drops the file from the page cache
    }

    /**
     * A write behind the new end enlarges the image again until the loop device knows its new size. The lost blocks would then read as zeros
     * instead of failing, so the file system is frozen meanwhile.
     */
    private void shrinkDisk(long bytes) {
        Path image = mounted.getFirst().resolve("image");
        String device = device();
        run("fsfreeze", "--freeze", path.toString());
        try {
            run("truncate", "-s", Long.toString(bytes), image.toString());
            run("losetup", "--set-capacity", device);
        } finally {
            run("fsfreeze", "--unfreeze", path.toString());
        }
        assertThat(image).hasSize(bytes);
    }

    Path path() {
        return path;
    }

    long usableBytes() {
        return path.toFile().getUsableSpace();
    }

    private void mount(Path mountPoint, String... options) {
        List<String> command = new ArrayList<>(List.of("mount"));
        command.addAll(List.of(options));
        command.add(mountPoint.toString());
        run(command.toArray(String[]::new));
        mounted.add(mountPoint);
    }

    private static Path createMountPoint() {
        try {
            return Files.createTempDirectory("millrace-volume");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void run(String... command) {
        var result = ForkedCommand.of(command).run();
        assertThat(result.exitCode()).as("%s: %s", List.of(command), result).isZero();
    }

    /** Unmounts lazily, because a broker of another test may have a copy of all mounts in its mount namespace. */
    @Override
    public void close() {
        mounted.reversed().forEach(mountPoint -> run("umount", "-l", mountPoint.toString()));
    }
}
