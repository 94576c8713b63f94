package io.millrace.quorum.ratis;

import io.millrace.metadata.ClusterImage;
import io.millrace.quorum.ratis.UpgradableMetadataLog.UpgradeSteps;
import io.millrace.quorum.ratis.state.QuorumLogState;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;

/**
 * Creates the storage of a Raft group that has one member and starts from an existing image. The files are those that Ratis would have after it
 * has taken a snapshot. They do not count before {@link io.millrace.quorum.local.ClusterFile} exists.
 */
final class QuorumBootstrap {
    /** Term 0 is before that of any leader. */
    private static final TermIndex FIRST_SNAPSHOT = TermIndex.valueOf(0, 1);

    private static final long FIRST_CONFIGURATION = 0;

    private QuorumBootstrap() {}

    /** Replaces the files of an earlier attempt. Returns when the new ones are durable. */
    static void write(RatisSettings settings, ClusterImage image, UpgradeSteps steps) throws IOException {
        write(
                settings.metaDirectory(),
                settings.identity().clusterId(),
                new QuorumMember(settings.self(), settings.advertised()),
                image,
                steps);
    }

    static void write(Path metaDirectory, Uuid cluster, QuorumMember member, ClusterImage image, UpgradeSteps steps)
            throws IOException {
        Path storage = RatisProperties.storage(metaDirectory);
        Path group = RatisProperties.group(metaDirectory, cluster);
        steps.before("delete old files");
        delete(metaDirectory);
        steps.before("create directories");
        Files.createDirectories(group);
        steps.before("format storage");
        format(group);
        steps.before("write snapshot");
        SnapshotFiles.write(RatisProperties.snapshots(group), QuorumLogState.of(image), FIRST_SNAPSHOT);
        steps.before("write configuration");
        writeConfiguration(group, member);
        steps.before("flush files");
        DurableFileNames.flushTree(storage);
        steps.before("flush directory");
        DurableFiles.flush(metaDirectory);
    }

    /** Deletes the storage of the Raft group. */
    static void delete(Path metaDirectory) throws IOException {
        Utils.delete(RatisProperties.storage(metaDirectory).toFile());
    }

    private static void format(Path group) throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
        }
    }

    private static void writeConfiguration(Path group, QuorumMember member) throws IOException {
        LogEntryProto configuration = LogEntryProto.newBuilder()
                .setTerm(FIRST_SNAPSHOT.getTerm())
                .setIndex(FIRST_CONFIGURATION)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(QuorumMembership.raftPeer(member).getRaftPeerProto()))
                .build();
        try (OutputStream out = Files.newOutputStream(group.resolve("current").resolve("raft-meta.conf"))) {
            configuration.writeTo(out);
        }
    }
}
