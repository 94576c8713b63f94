package io.millrace.metadata.load;

import io.millrace.metadata.load.LoadReport.Directory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Tracks the free space of brokers while moves are planned. Log directories on the same file system share their space, also those of different
 * brokers. A broker chooses the directory of a new replica itself, so the replica has to fit into each one that is not cordoned. Not thread-safe.
 */
public final class DiskSpace {
    /** Copies leave a twentieth of a file system free, or this much of a large one. */
    private static final long MAX_RESERVE_BYTES = 5L << 30;

    private static final int RESERVE_DIVISOR = 20;
    private static final double FILLING = 0.85;

    private final Map<Uuid, FileSystem> fileSystems = new HashMap<>();
    private final Map<Integer, List<FileSystem>> all = new HashMap<>();
    private final Map<Integer, List<FileSystem>> forNewReplicas = new HashMap<>();

    /** The space of one file system. */
    public static final class FileSystem {
        private final Uuid id;
        private final long totalBytes;
        private long usableBytes;

        private FileSystem(Directory directory) {
            id = directory.fileSystem();
            totalBytes = directory.totalBytes();
            usableBytes = directory.usableBytes();
        }

        public Uuid id() {
            return id;
        }

        /** The part that would be used with this many more bytes, from 0 to 1. */
        public double usedWith(long bytes) {
            return 1 - (double) (usableBytes - bytes) / totalBytes;
        }

        /** Whether so much is used that replicas should move away. */
        public boolean isFilling() {
            return usedWith(0) > FILLING;
        }

        /** @param bytes negative if space is freed */
        public void add(long bytes) {
            usableBytes -= bytes;
        }

        private boolean fits(long bytes) {
            return usableBytes - bytes >= Math.min(MAX_RESERVE_BYTES, totalBytes / RESERVE_DIVISOR);
        }
    }

    /** @param directories by broker id. A broker that is missing, or whose sizes are unknown, is taken to have space */
    public DiskSpace(Map<Integer, List<Directory>> directories) {
        new TreeMap<>(directories).forEach((brokerId, ofBroker) -> {
            List<Directory> known = ofBroker.stream()
                    .filter(directory -> directory.totalBytes() > 0 && directory.usableBytes() >= 0)
                    .toList();
            List<Directory> open =
                    known.stream().filter(directory -> !directory.cordoned()).toList();
            all.put(brokerId, register(known));
            forNewReplicas.put(brokerId, register(open.isEmpty() ? known : open));
        });
    }

    private List<FileSystem> register(List<Directory> directories) {
        return directories.stream()
                .map(directory -> fileSystems.computeIfAbsent(directory.fileSystem(), _ -> new FileSystem(directory)))
                .distinct()
                .toList();
    }

    /** Whether a broker has the space for one more replica. */
    public boolean fits(int brokerId, long bytes) {
        return forNewReplicas(brokerId).stream().allMatch(fileSystem -> fileSystem.fits(bytes));
    }

    /** Accounts for one more replica on a broker. */
    public void add(int brokerId, long bytes) {
        forNewReplicas(brokerId).forEach(fileSystem -> fileSystem.add(bytes));
    }

    /** The file systems of a broker's log directories. */
    public List<FileSystem> of(int brokerId) {
        return all.getOrDefault(brokerId, List.of());
    }

    /** The file systems on which a broker may store a new replica. */
    public List<FileSystem> forNewReplicas(int brokerId) {
        return forNewReplicas.getOrDefault(brokerId, List.of());
    }
}
