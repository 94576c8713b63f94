package io.millrace.quorum.ratis;

import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.system.Crc32c;
import io.millrace.system.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.SizeInBytes;

/**
 * Converts the files of a Raft group from before feature level 7, when brokers without a vote were listeners in the group. It removes the
 * listeners from each stored configuration, so Ratis never meets one, and those brokers start as observers.
 *
 * <p>Listeners count in no majority, and each entry keeps its term, index and voters. So every broker can convert its files at its own time.
 * Each file is replaced atomically, and the next start converts those that a crash has left.
 */
final class FormerListeners {
    /** The last vote that the broker has given as a listener: the term, a space and the candidate. */
    private static final String VOTE = "listener-vote";

    private FormerListeners() {}

    /** Does nothing without listeners. Ratis must not be running, and the log must have no torn write. */
    static void remove(Path metaDirectory, Path group) throws IOException {
        if (!Files.isDirectory(group)) {
            return;
        }
        handOverVote(metaDirectory.resolve(VOTE), group);
        List<QuorumSegmentFile> segments = QuorumSegmentFile.list(group);
        for (QuorumSegmentFile segment : segments) {
            List<LogEntryProto> entries = new QuorumSegmentReader(segment, segment.equals(segments.getLast())).rest();
            if (entries.stream().anyMatch(FormerListeners::hasListeners)) {
                replace(group, segment.path(), segmentWithoutListeners(entries));
            }
        }
        Path configuration = group.resolve("current").resolve("raft-meta.conf");
        if (Files.exists(configuration)) {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(configuration));
            if (hasListeners(entry)) {
                replace(group, configuration, withoutListeners(entry).toByteArray());
            }
        }
    }

    private static boolean hasListeners(LogEntryProto entry) {
        return entry.getConfigurationEntry().getListenersCount() > 0
                || entry.getConfigurationEntry().getOldListenersCount() > 0;
    }

    private static LogEntryProto withoutListeners(LogEntryProto entry) {
        return hasListeners(entry)
                ? entry.toBuilder()
                        .setConfigurationEntry(entry.getConfigurationEntry().toBuilder()
                                .clearListeners()
                                .clearOldListeners())
                        .build()
                : entry;
    }

    /** See {@link QuorumSegmentReader} for the format. */
    private static byte[] segmentWithoutListeners(List<LogEntryProto> entries) throws IOException {
        ByteArrayOutputStream segment = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(segment);
        out.writeBytes(QuorumSegmentReader.MAGIC);
        for (LogEntryProto entry : entries) {
            ByteArrayOutputStream delimited = new ByteArrayOutputStream();
            withoutListeners(entry).writeDelimitedTo(delimited);
            delimited.writeTo(out);
            out.writeInt(Crc32c.of(ByteBuffer.wrap(delimited.toByteArray())));
        }
        return segment.toByteArray();
    }

    /** Writes the new file outside the directory of the log, where Ratis would take it for a segment. */
    private static void replace(Path group, Path file, byte[] contents) throws IOException {
        Path converted = group.resolve("without-listeners");
        DurableFiles.write(converted, ByteBuffer.wrap(contents));
        Files.move(converted, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        DurableFiles.flush(group.resolve("current"));
    }

    /** Makes the vote one that Ratis knows of, so that the broker does not vote for another candidate in that term. */
    private static void handOverVote(Path file, Path group) throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        String[] fields = Files.readString(file).strip().split(" ", 2);
        if (fields.length != 2 || !fields[0].matches("\\d{1,18}")) {
            throw CorruptMetadataException.at(file, 0, "it has no term and candidate");
        }
        long term = Long.parseLong(fields[0]);
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
            RaftStorageMetadataFile metadata = storage.getMetadataFile();
            if (metadata.getMetadata().getTerm() <= term) {
                metadata.persist(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(fields[1])));
            }
            DurableFiles.flush(group.resolve("current"));
        }
        Files.delete(file);
    }
}
