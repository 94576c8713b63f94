package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;

/**
 * The disk of a broker that was started on a {@link #hostWithDisk}. It is an ext4 file system in the file {@code disk} of the broker's
 * folder, mounted at {@code data} in the mount namespace of the broker's process. The kernel unmounts it when the process ends.
 */
record BrokerDisk(StartedBroker broker) {
    /**
     * Mounts without barriers, so without flushes of the underlying device. This machine does not lose its power, and data that ext4 has
     * sent to the device counts as stored. A new file system gets a file with the last 256 blocks of the device, for {@link #LOSE_BLOCK}.
     */
    private static final String MOUNT = """
            set -e
            for copy in $(cut -d' ' -f2 /proc/self/mounts | grep /millrace-volume); do umount -l "$copy"; done
            if [ ! -e disk ]; then
              truncate -s 64G new
              mkfs.ext4 -q -b 4096 -E nodiscard new
              first=$((512 * 32768 - 256))
              {
                printf '%s\\n' 'cd lost+found' 'write /dev/null last-blocks' "setb $first 256"
                for i in $(seq 0 255); do echo "bmap last-blocks $i $((first + i))"; done
                printf '%s\\n' 'sif last-blocks size 1048576' 'sif last-blocks blocks 2048'
                printf '%s\\n' 'set_bg 511 free_blocks_count 32512' 'set_bg 511 checksum calc'
              } | debugfs -w -f - new >/dev/null 2>&1
              mv new disk
            fi
            truncate -s 64G disk
            [ -e boot ] || cat /proc/sys/kernel/random/uuid >boot
            mkdir -p data
            mount -o loop,barrier=0 disk data
            mount --bind boot /proc/sys/kernel/random/boot_id
            exec "$@"
            """;

    /** EXT4_IOC_SHUTDOWN with NOLOGFLUSH: from then on all writes fail with EIO. */
    private static final String FAIL = """
            import fcntl, os, struct, sys
            fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack("i", 2))
            """;

    /** FIFREEZE and FITHAW: writes wait in between. */
    private static final String STALL = """
            import fcntl, os, signal, sys, time
            signal.signal(signal.SIGTERM, lambda *_: sys.exit())
            disk = os.open(sys.argv[1], os.O_RDONLY)
            for ms in sys.argv[2:]:
                fcntl.ioctl(disk, 0xC0045877, 0)
                print("stalled", flush=True)
                try: time.sleep(int(ms) / 1000)
                finally: fcntl.ioctl(disk, 0xC0045878, 0)
                time.sleep(0.02)
            """;

    /**
     * Makes one block of a file unreadable. EXT4_IOC_MOVE_EXT exchanges it for the last block of the device, which LOOP_SET_CAPACITY then
     * takes away. Reads of it fail with EIO. After the next mount it has zeros.
     */
    private static final String LOSE_BLOCK = """
            import fcntl, os, struct, sys
            data, path, block, image = sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4]
            file, spare = os.open(path, os.O_RDWR), os.open(data + "/lost+found/last-blocks", os.O_RDWR)
            last = os.fstat(spare).st_size // 4096 - 1
            os.fsync(file)
            fcntl.ioctl(file, 0xC028660F, struct.pack("IIQQQQ", 0, spare, block, last, 1, 0))
            os.ftruncate(spare, last * 4096)
            os.fsync(file)
            os.fsync(spare)
            os.truncate(image, (512 * 32768 - 256 + last) * 4096)
            device = os.path.realpath("/sys/dev/block/7:%d" % os.minor(os.fstat(file).st_dev))
            fcntl.ioctl(os.open("/dev/" + os.path.basename(device), os.O_RDONLY), 0x4C07)
            os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
            try: os.pread(file, 1, block * 4096)
            except OSError: sys.exit()
            sys.exit("the block is still readable")
            """;

    /** Leaves out the remains of repaired segments, which can have unreadable blocks. */
    private static final String REPLACE_FILES = """
            set -e -o pipefail
            mkdir -p "$2"
            find "$2" -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -r {} +
            tar -C "$1" --sparse --exclude=lost+found --exclude='*.damaged' -cf - . | tar -C "$2" -xf -
            """;

    static void prerequisite() {
        Prerequisite.command("debugfs");
        Prerequisite.command("mkfs.ext4");
        Prerequisite.command("python3");
        Prerequisite.probe(
                "permission to mount file systems (root)",
                "unshare",
                "-m",
                "sh",
                "-c",
                "f=$(mktemp) && truncate -s 16M $f && mkfs.ext4 -q $f && mount -o loop $f /mnt; r=$?; rm $f; exit $r");
    }

    /** Returns the same host, on which each broker gets its own disk and its own kernel boot id. */
    static Host hostWithDisk(Host host) {
        var enter = new ArrayList<>(host.commandPrefix());
        enter.addAll(List.of("unshare", "-m", "sh", "-c", MOUNT, "sh"));
        return new Host(host.address(), enter);
    }

    /** Makes all writes fail. Flushed data is available again after a restart of the broker. */
    void fail() {
        broker.expectFailuresUntilRestart();
        runPython(FAIL).run().assertSucceeded();
    }

    /** Stalls writes for each of these durations in turn. */
    void stall(int... ms) {
        runPython(STALL, ms).run().assertSucceeded();
    }

    /** Stalls writes until the returned process is terminated, for ten minutes at most. */
    Process beginStall() {
        var stall = runPython(STALL, 600_000).start();
        Awaitility.await("the disk to stall").until(() -> !stall.outSoFar().isEmpty());
        return stall.process();
    }

    /** Makes the 4 KB around a position of a file in {@link #data} unreadable. */
    void loseBlock(Path file, int position) {
        String image = broker.home().resolve("disk").toString();
        runPython(LOSE_BLOCK, Stream.of(file, position / 4096, image)).run().assertSucceeded();
    }

    /** The data directory as other processes reach it, while the broker runs. */
    Path data() {
        return data(broker.pid());
    }

    private Path data(long pid) {
        return Path.of("/proc/" + pid + "/root" + broker.home().resolve("data"));
    }

    /** Mounts the disk of a broker that has ended, and passes its data directory to an action. */
    void whileMounted(ThrowingConsumer<Path> action) {
        var holder = ForkedCommand.of(
                        hostWithDisk(Host.LOCAL).command(List.of("sh", "-c", "echo mounted; exec sleep 3600")))
                .directory(broker.home())
                .start();
        try {
            Awaitility.await("the mount")
                    .untilAsserted(() ->
                            assertThat(holder.outSoFar()).as(holder::errSoFar).contains("mounted"));
            action.accept(data(holder.process().pid()));
        } finally {
            holder.process().destroy();
            var _ = holder.result(JavaClients.LIMIT);
        }
    }

    /** The directory that {@link #takeCopy} fills. */
    Path copy() {
        return broker.home().resolve("copy");
    }

    /** Copies the files of the running broker at one moment, like a snapshot of its volume. A last write can make an attempt fail. */
    void takeCopy() {
        broker.pause();
        CampaignCluster.await("a copy of the disk").untilAsserted(() -> replaceFiles(data(), copy()));
        broker.resume();
    }

    /** Replaces the mounted data directory by the {@link #copy}. */
    void restoreCopy(Path data) {
        replaceFiles(copy(), data);
    }

    private static void replaceFiles(Path from, Path to) {
        ForkedCommand.of("bash", "-c", REPLACE_FILES, "bash", from.toString(), to.toString())
                .timeout(CampaignCluster.TIMEOUT)
                .run()
                .assertSucceeded();
    }

    private ForkedCommand runPython(String program, int... arguments) {
        return runPython(program, Arrays.stream(arguments).boxed());
    }

    private ForkedCommand runPython(String program, Stream<?> arguments) {
        var command = new ArrayList<>(List.of("python3", "-c", program, data().toString()));
        arguments.map(Object::toString).forEach(command::add);
        return ForkedCommand.of(command);
    }

    /** Replaces the disk by an empty one. The broker must have ended. */
    void replace() {
        delete("disk");
    }

    /** Simulates a power loss of these machines: unflushed data is lost, and the boot id changes. */
    static void losePower(List<StartedBroker> brokers) {
        brokers.forEach(StartedBroker::pause);
        brokers.forEach(broker -> new BrokerDisk(broker).fail());
        brokers.forEach(StartedBroker::kill);
        brokers.forEach(broker -> new BrokerDisk(broker).delete("boot"));
    }

    private void delete(String name) {
        try {
            Files.delete(broker.home().resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
