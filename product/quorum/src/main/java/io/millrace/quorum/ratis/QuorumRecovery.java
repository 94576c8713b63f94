package io.millrace.quorum.ratis;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.command.QuorumRecoveryImage;
import io.millrace.quorum.local.ClusterFile;
import io.millrace.quorum.local.DirectoryLock;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;

/**
 * Recovers the metadata of a cluster that has lost the majority of its voters for good ({@code millrace cluster recover}). The metadata of one
 * broker becomes that of a new Raft group with this broker only. The broker must be stopped; its files are locked during the recovery. Used by one
 * thread.
 *
 * <p>All entries in the broker's log count as committed: only the lost brokers knew which of them were.
 *
 * @param before the metadata of this broker
 * @param after the same without the other brokers
 */
public record QuorumRecovery(Path metaDirectory, NodeIdentity identity, ClusterImage before, ClusterImage after) {
    private static final String NEW_FILES = "recovery";
    private static final String OLD_FILES = "ratis-before-recovery";

    /**
     * Reads the metadata. Changes nothing.
     *
     * @throws IOException if the directory is not that of a cluster member, is in use or damaged
     */
    public static QuorumRecovery plan(Path metaDirectory) throws IOException {
        if (!ClusterFile.exists(metaDirectory)) {
            throw new IOException(metaDirectory + " does not have the metadata of a cluster");
        }
        NodeIdentity identity = NodeIdentity.readOrCreate(metaDirectory, OptionalInt.empty());
        ClusterImage image = read(metaDirectory, identity.clusterId()).image();
        if (!image.brokers().containsKey(identity.brokerId())
                || !image.members().containsKey(identity.brokerId())) {
            throw new IOException("Broker " + identity.brokerId()
                    + " never registered with the cluster and does not have its metadata. Use the data directory of"
                    + " another broker");
        }
        ClusterImage after = isWritten(metaDirectory)
                ? image
                : QuorumRecoveryImage.of(image, identity.brokerId(), Uuid.randomUuid());
        return new QuorumRecovery(metaDirectory, identity, image, after);
    }

    /**
     * Creates the new group, and returns when it is durable. Keeps the files of the old one. After an interruption, the next call starts again, or
     * only repeats the last step.
     */
    public void recover() throws IOException {
        Path newFiles = metaDirectory.resolve(NEW_FILES);
        if (!isWritten(metaDirectory)) {
            write(newFiles);
            Path oldFiles = metaDirectory.resolve(OLD_FILES + "-" + before.version());
            Files.move(RatisProperties.storage(metaDirectory), oldFiles, StandardCopyOption.ATOMIC_MOVE);
        }
        Files.move(
                RatisProperties.storage(newFiles),
                RatisProperties.storage(metaDirectory),
                StandardCopyOption.ATOMIC_MOVE);
        Files.delete(newFiles);
        DurableFiles.flush(metaDirectory);
    }

    /** Whether a recovery was interrupted between its last two steps. Its new files are then complete, and the old ones are moved away. */
    private static boolean isWritten(Path metaDirectory) {
        return !Files.exists(RatisProperties.storage(metaDirectory));
    }

    /** Whether a recovery was interrupted, so that a broker would start without metadata. */
    static boolean isIncomplete(Path metaDirectory) {
        return isWritten(metaDirectory) && Files.exists(metaDirectory.resolve(NEW_FILES));
    }

    private void write(Path newFiles) throws IOException {
        Files.createDirectories(newFiles);
        int id = identity.brokerId();
        ClusterMember self = Objects.requireNonNull(after.members().get(id));
        String peer = RatisSettings.peerId(id, self.directory());
        QuorumMember member = new QuorumMember(peer, self.address());
        QuorumBootstrap.write(newFiles, identity.clusterId(), member, after, step -> {});
        identity.replaceDirectoryId(metaDirectory, self.directory());
    }

    private static Path group(Path metaDirectory, Uuid cluster) {
        return RatisProperties.group(
                isWritten(metaDirectory) ? metaDirectory.resolve(NEW_FILES) : metaDirectory, cluster);
    }

    /** Ratis would retry for seconds, and log many stack traces. */
    private static void requireStopped(Path directory) throws IOException {
        Path lock = directory.resolve(QuorumLogRecovery.LOCK);
        if (!Files.exists(lock)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE)) {
            if (!DirectoryLock.tryLock(channel)) {
                throw new IOException("The broker is running");
            }
        }
    }

    private static AppliedState read(Path metaDirectory, Uuid cluster) throws IOException {
        requireStopped(RatisProperties.storage(metaDirectory));
        Path group = group(metaDirectory, cluster);
        requireStopped(group);
        return StoredQuorum.read(metaDirectory, group, _ -> false);
    }
}
