package io.millrace.quorum.ratis;

import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import io.millrace.quorum.witness.VoterWitness;
import io.millrace.quorum.witness.VoterWitness.Voters;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/** Checks before the start of Ratis that the files of the group have everything that this broker has confirmed. Changes nothing. */
final class QuorumFileCheck {
    private final Path group;
    private final Map<String, PeerPosition> peers = new HashMap<>();
    private Voters voters = Voters.NONE;

    private QuorumFileCheck(Path group) {
        this.group = group;
    }

    /**
     * Returns the positions that the log records for all peers. They reveal an older copy of a peer before the first election, when the
     * entries after the snapshot are not applied yet.
     *
     * @throws CorruptMetadataException if something is damaged or missing
     */
    static Map<String, PeerPosition> run(Path group, VoterWitness witness) throws IOException {
        QuorumFileCheck check = new QuorumFileCheck(group);
        long lastIndex = check.readLog();
        check.readConfiguration();
        Optional<String> loss = witness.loss(check.readTerm(), lastIndex, check.voters);
        if (loss.isPresent()) {
            throw check.damaged(loss.get());
        }
        return Map.copyOf(check.peers);
    }

    static Voters voters(long index, RaftConfigurationProto configuration) {
        return new Voters(
                index,
                configuration.getPeersList().stream()
                        .map(peer -> peer.getId().toStringUtf8() + '@' + peer.getAddress())
                        .sorted()
                        .toList()
                        .hashCode());
    }

    private long readLog() throws IOException {
        long lastIndex = SnapshotFiles.lastIndex(RatisProperties.snapshots(group));
        List<QuorumSegmentFile> segments = QuorumSegmentFile.list(group);
        for (QuorumSegmentFile segment : segments) {
            QuorumSegmentReader reader = new QuorumSegmentReader(segment, segment.equals(segments.getLast()));
            for (@Nullable LogEntryProto entry = reader.next(); entry != null; entry = reader.next()) {
                if (entry.getIndex() > lastIndex + 1) {
                    throw damaged("no snapshot or segment has the entries " + (lastIndex + 1) + " to "
                            + (entry.getIndex() - 1));
                }
                if (entry.getIndex() > lastIndex) {
                    lastIndex = entry.getIndex();
                    readPositions(entry);
                }
                if (entry.hasConfigurationEntry()) {
                    voters = voters(entry.getIndex(), entry.getConfigurationEntry());
                }
            }
        }
        return lastIndex;
    }

    private void readPositions(LogEntryProto entry) {
        if (entry.hasStateMachineLogEntry()
                && QuorumEntryCodec.decode(
                                entry.getStateMachineLogEntry().getLogData().toByteArray())
                        instanceof QuorumEntry.Heartbeat heartbeat) {
            heartbeat.positions().forEach((peer, position) -> peers.merge(peer, position, PeerPosition::max));
        }
    }

    /** The file counts once the log no longer has its entry. */
    private void readConfiguration() throws IOException {
        Path file = group.resolve("current").resolve("raft-meta.conf");
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
            if (Files.exists(file) && !entry.hasConfigurationEntry()) {
                throw damaged("raft-meta.conf has no voters");
            }
            if (entry.hasConfigurationEntry() && entry.getIndex() >= voters.index()) {
                voters = voters(entry.getIndex(), entry.getConfigurationEntry());
            }
        } catch (InvalidProtocolBufferException e) {
            throw damaged("raft-meta.conf cannot be read: " + e.getMessage());
        }
    }

    private long readTerm() throws IOException {
        Path file = group.resolve("current").resolve("raft-meta");
        if (!Files.exists(file)) {
            return 0;
        }
        Properties values = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            values.load(in);
            if (!values.containsKey("votedFor")) {
                throw damaged("raft-meta has no vote");
            }
            return Long.parseLong(values.getProperty("term", ""));
        } catch (IllegalArgumentException e) {
            throw damaged("raft-meta has no term: " + e.getMessage());
        }
    }

    private CorruptMetadataException damaged(String problem) {
        return new CorruptMetadataException("The metadata in " + group + " is damaged: " + problem);
    }
}
