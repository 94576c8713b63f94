package io.millrace.metadata.codec;

import static io.millrace.metadata.codec.CommandFormatV1.UUID_BYTES;
import static io.millrace.metadata.legacy.ImageFormatV6.MIN_LOG_BYTES;

import io.millrace.metadata.MetadataCommand.CommitRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.MetadataCommand.RecordRemoteSweeps;
import io.millrace.metadata.MetadataCommand.RemoteLogChange;
import io.millrace.metadata.MetadataCommand.RemoteSweep;
import io.millrace.metadata.legacy.ImageFormatV6;
import io.millrace.metadata.remote.CommittedLog;
import io.millrace.metadata.remote.RemoteImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RemotePartition;
import io.millrace.metadata.remote.RemoteTopic;

/** Reads and writes the state and the commands of tiered storage, in the formats of {@link ImageFormatV6} and {@link CommandFormatV1}. */
final class RemoteFields {
    private RemoteFields() {}

    static void write(MetadataWriter out, RemoteImage remote) {
        out.map(remote.topics(), (id, topic) -> write(out.uuid(id), topic))
                .map(remote.discarded(), (folder, version) -> out.string(folder).int64(version));
        RestorePointFields.write(out, remote.restorePoints());
    }

    static RemoteImage image(MetadataReader in) {
        return new RemoteImage(
                in.map(ImageFormatV6.MIN_TOPIC_BYTES, in::uuid, () -> topic(in)),
                in.map(ImageFormatV6.MIN_DISCARDED_BYTES, in::string, in::int64),
                RestorePointFields.points(in));
    }

    private static void write(MetadataWriter out, RemoteTopic topic) {
        out.string(topic.folder())
                .int64(topic.generation())
                .map(topic.partitions(), (index, partition) -> write(out.int32(index), partition));
    }

    private static RemoteTopic topic(MetadataReader in) {
        return new RemoteTopic(in.string(), in.int64(), in.map(MIN_LOG_BYTES, in::int32, () -> partition(in)));
    }

    private static void write(MetadataWriter out, RemotePartition partition) {
        write(out, partition.current());
        CommittedLog toSweep = partition.toSweep();
        out.bool(toSweep != null);
        if (toSweep != null) {
            write(out, toSweep);
        }
        out.int64(partition.sweptStart()).int64(partition.sweptEnd());
    }

    private static RemotePartition partition(MetadataReader in) {
        return new RemotePartition(committed(in), in.bool() ? committed(in) : null, in.int64(), in.int64());
    }

    private static void write(MetadataWriter out, CommittedLog committed) {
        write(out, committed.log()).int64(committed.version());
    }

    private static CommittedLog committed(MetadataReader in) {
        return new CommittedLog(log(in), in.int64());
    }

    private static MetadataWriter write(MetadataWriter out, RemoteLog log) {
        return out.string(log.manifest())
                .int64(log.startOffset())
                .int64(log.endOffset())
                .int32(log.lastLeaderEpoch())
                .int64(log.sizeInBytes())
                .int64(log.inheritedBytes())
                .int64(log.segmentCount())
                .int64(log.maxTimestampMs())
                .int64(log.oldest().endOffset())
                .int64(log.oldest().sizeInBytes())
                .int64(log.oldest().retentionTimestampMs());
    }

    private static RemoteLog log(MetadataReader in) {
        return new RemoteLog(
                in.string(),
                in.int64(),
                in.int64(),
                in.int32(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.int64(),
                new RemoteLog.OldestSegment(in.int64(), in.int64(), in.int64()));
    }

    static void write(MetadataWriter out, CommitRemoteLogs commit) {
        out.int32(commit.brokerId()).list(commit.changes(), change -> {
            out.uuid(change.topicId())
                    .int32(change.partition())
                    .int32(change.leaderEpoch())
                    .int64(change.previousVersion());
            write(out, change.log());
        });
    }

    static CommitRemoteLogs commit(MetadataReader in) {
        return new CommitRemoteLogs(
                in.int32(),
                in.list(
                        MIN_LOG_BYTES,
                        () -> new RemoteLogChange(in.uuid(), in.int32(), in.int32(), in.int64(), log(in))));
    }

    static void write(MetadataWriter out, InheritRemoteLogs inherit) {
        out.list(inherit.logs(), each -> write(out.uuid(each.topicId()).int32(each.partition()), each.log()));
    }

    static InheritRemoteLogs inherit(MetadataReader in) {
        return new InheritRemoteLogs(in.list(MIN_LOG_BYTES, () -> new InheritedLog(in.uuid(), in.int32(), log(in))));
    }

    static void write(MetadataWriter out, RecordRemoteSweeps command) {
        out.list(
                command.sweeps(),
                sweep -> out.uuid(sweep.topicId()).int32(sweep.partition()).int64(sweep.version()));
    }

    static RecordRemoteSweeps sweeps(MetadataReader in) {
        return new RecordRemoteSweeps(
                in.list(UUID_BYTES + 4 + 8, () -> new RemoteSweep(in.uuid(), in.int32(), in.int64())));
    }
}
