package io.millrace.quorum.ratis;

import io.millrace.metadata.UnsupportedFeatureLevelException;
import io.millrace.metadata.codec.MetadataFormatException;
import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.QuorumLogState;
import io.millrace.quorum.ratis.state.SnapshotFormatV1;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/** The snapshots of the Raft group, in {@link SnapshotFormatV1}. Only the state machine's thread writes them. */
final class SnapshotFiles implements StateMachineStorage {
    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    /** Ratis may still be sending the second newest one to a follower. */
    private static final int KEPT = 2;

    private Path directory = Path.of("");
    private Path received = Path.of("");
    private volatile @Nullable SingleFileSnapshotInfo latest;

    @Override
    public void init(RaftStorage storage) throws IOException {
        directory = storage.getStorageDir().getStateMachineDir().toPath();
        received = storage.getStorageDir().getTmpDir().toPath();
        Files.createDirectories(directory);
        refresh();
    }

    @Override
    public void format() {}

    /** Null if there is none. */
    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /** Finds the newest snapshot in the directory. */
    Optional<SingleFileSnapshotInfo> refresh() throws IOException {
        Optional<Path> newest = newest(directory);
        latest = newest.isPresent() ? info(newest.get()) : null;
        return Optional.ofNullable(latest);
    }

    private static Optional<Path> newest(Path directory) throws IOException {
        return list(directory).stream().reduce((older, newer) -> newer);
    }

    /** The index of the newest snapshot, or -1. */
    static long lastIndex(Path directory) throws IOException {
        return Files.exists(directory)
                ? newest(directory).map(file -> position(file).getIndex()).orElse(-1L)
                : -1;
    }

    /** The state in the newest snapshot, or {@link AppliedState#NONE}. */
    static AppliedState readNewest(Path directory) throws IOException {
        Optional<Path> newest = Files.exists(directory) ? newest(directory) : Optional.empty();
        if (newest.isEmpty()) {
            return AppliedState.NONE;
        }
        TermIndex position = position(newest.get());
        return new AppliedState(read(newest.get()), position.getTerm(), position.getIndex());
    }

    /** Checked before Ratis starts, because Ratis would hide the message among many stack traces. */
    static void requireSupportedFeatureLevel(Path directory) throws IOException {
        try {
            UnsupportedFeatureLevelException.check(readNewest(directory).image().featureLevel());
        } catch (UnsupportedFeatureLevelException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static QuorumLogState read(Path file) throws IOException {
        try {
            return SnapshotFormatV1.decode(Files.readAllBytes(file));
        } catch (MetadataFormatException e) {
            throw new CorruptMetadataException(
                    "Metadata snapshot " + file + ": " + e.getMessage(), e.isFromNewerVersion());
        }
    }

    void write(QuorumLogState state, TermIndex position) throws IOException {
        latest = info(write(directory, state, position));
    }

    /** Creates the file atomically, and returns when it is durable. */
    static Path write(Path directory, QuorumLogState state, TermIndex position) throws IOException {
        Path file = directory.resolve("snapshot." + position.getTerm() + "_" + position.getIndex());
        DurableFiles.write(file, ByteBuffer.wrap(SnapshotFormatV1.encode(state)));
        return file;
    }

    /** Flushes a snapshot that the leader has sent, before it replaces the local one. */
    void flushReceived() throws IOException {
        DurableFileNames.flushTree(received);
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        List<Path> snapshots = list(directory);
        for (Path old : snapshots.subList(0, Math.max(0, snapshots.size() - KEPT))) {
            Files.deleteIfExists(old);
            Files.deleteIfExists(digestFile(old));
        }
    }

    private static Path digestFile(Path file) {
        return MD5FileUtil.getDigestFileForFile(file.toFile()).toPath();
    }

    private static SingleFileSnapshotInfo info(Path file) throws IOException {
        MD5Hash digest = MD5FileUtil.computeMd5ForFile(file.toFile());
        return new SingleFileSnapshotInfo(new FileInfo(file, digest), position(file));
    }

    private static TermIndex position(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (!name.matches()) {
            throw new IllegalArgumentException(file + " is not a snapshot");
        }
        return TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
    }

    /** Oldest first. */
    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file ->
                            NAME.matcher(String.valueOf(file.getFileName())).matches())
                    .sorted(Comparator.comparing(SnapshotFiles::position))
                    .toList();
        }
    }
}
