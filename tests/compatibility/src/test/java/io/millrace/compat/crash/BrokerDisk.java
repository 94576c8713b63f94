package io.millrace.compat.crash;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * The disk of a broker that was started on a {@link #hostWithDisk}. It is an ext4 file system in the file {@code disk} of the broker's
 * folder, mounted at {@code data} in the mount namespace of the broker's process. The kernel unmounts it when the process ends.
 */
record BrokerDisk(StartedBroker broker) {
    /**
     * Mounts without barriers, so without flushes of the underlying device. This machine does not lose its power, and data that ext4 has
     * sent to the device counts as stored.
     */
    private static final String MOUNT = """
            set -e
            for copy in $(cut -d' ' -f2 /proc/self/mounts | grep /millrace-volume); do umount -l "$copy"; done
            [ -e disk ] || { truncate -s 64G new && mkfs.ext4 -q -E nodiscard new && mv new disk; }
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

    static void prerequisite() {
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

    private ForkedCommand runPython(String program, int... arguments) {
        var command = new ArrayList<>(List.of(
                "python3",
                "-c",
                program,
                "/proc/" + broker.pid() + "/root" + broker.home().resolve("data")));
        Arrays.stream(arguments).mapToObj(Integer::toString).forEach(command::add);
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
