package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.MetadataCommand.CommitRemoteLogs;
import io.millrace.metadata.MetadataCommand.ForgetRemoteFolder;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.MetadataCommand.RecordRemoteSweeps;
import io.millrace.metadata.MetadataCommand.RemoteLogChange;
import io.millrace.metadata.MetadataCommand.RemoteSweep;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.remote.CommittedLog;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RemotePartition;
import io.millrace.metadata.remote.RemoteTopic;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Changes the pointers to records in the object store (decision 0038). */
final class RemoteLogCommands {
    private RemoteLogCommands() {}

    static Applied commit(ClusterImage image, CommitRemoteLogs command) {
        ImageBuilder next = ImageBuilder.of(image);
        List<PartitionResult> results = new ArrayList<>();
        for (RemoteLogChange change : command.changes()) {
            String name = image.topicNames().getOrDefault(change.topicId(), "");
            try {
                commit(next, command.brokerId(), change);
                results.add(new PartitionResult(name, change.topicId(), change.partition(), Errors.NONE, null, null));
            } catch (RefusedCommandException e) {
                results.add(
                        new PartitionResult(name, change.topicId(), change.partition(), e.error(), e.reason(), null));
            }
        }
        return next.doneIfChanged(new PartitionResults(results));
    }

    private static void commit(ImageBuilder next, int brokerId, RemoteLogChange change) {
        ClusterImage image = next.image();
        TopicImage topic = TopicCommands.require(image, change.topicId());
        PartitionImage partition = requirePartition(topic, change.partition());
        if (partition.leader() != brokerId || partition.leaderEpoch() != change.leaderEpoch()) {
            throw new RefusedCommandException(
                    Errors.FENCED_LEADER_EPOCH,
                    "Broker " + brokerId + " is not the leader in epoch " + change.leaderEpoch());
        }
        RemoteTopic remote = requireTiered(image, topic);
        if (remote.versionOf(change.partition()) != change.previousVersion()) {
            throw new RefusedCommandException(
                    Errors.INVALID_UPDATE_VERSION,
                    "The remote log has changed since version " + change.previousVersion());
        }
        RemotePartition before = remote.partitions().get(change.partition());
        requireValid(
                change.log(), before == null ? RemoteLog.NONE : before.current().log());
        CommittedLog committed = new CommittedLog(change.log(), image.version());
        RemotePartition after = before == null ? RemotePartition.first(committed) : before.with(committed);
        next.remoteLog(topic, change.partition(), remote.with(change.partition(), after));
    }

    static Applied inherit(ClusterImage image, InheritRemoteLogs command) {
        ImageBuilder next = ImageBuilder.of(image);
        command.logs().forEach(log -> inherit(next, log));
        return next.doneIfChanged(new CommandResult.Done());
    }

    private static void inherit(ImageBuilder next, InheritedLog inherited) {
        ClusterImage image = next.image();
        int index = inherited.partition();
        TopicImage topic = TopicCommands.require(image, inherited.topicId());
        PartitionImage partition = requirePartition(topic, index);
        RemoteTopic remote = requireTiered(image, topic);
        RemoteLog log = inherited.log().inherited();
        RemotePartition before = remote.partitions().get(index);
        if (before != null) {
            if (before.current().log().equals(log)) {
                return;
            }
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Partition " + topic.name() + "-" + index + " already has records in the object store");
        }
        requireValid(log, RemoteLog.NONE);
        RemotePartition after =
                new RemotePartition(new CommittedLog(log, image.version()), null, log.startOffset(), log.endOffset());
        next.remoteLog(topic, index, remote.with(index, after));
        next.partition(
                topic.name(),
                index,
                new PartitionImage(
                        partition.replicas(),
                        partition.inSync(),
                        partition.leader(),
                        Math.max(partition.leaderEpoch(), log.lastLeaderEpoch()) + 1,
                        partition.partitionEpoch() + 1,
                        partition.recovery(),
                        partition.reassignment(),
                        partition.directories()));
    }

    static Applied recordSweeps(ClusterImage image, RecordRemoteSweeps command) {
        ImageBuilder next = ImageBuilder.of(image);
        for (RemoteSweep sweep : command.sweeps()) {
            Uuid id = sweep.topicId();
            next.remote(remote -> {
                RemoteTopic topic = remote.topics().get(id);
                RemotePartition partition =
                        topic == null ? null : topic.partitions().get(sweep.partition());
                return topic == null || partition == null
                        ? remote
                        : remote.with(id, topic.with(sweep.partition(), partition.swept(sweep.version())));
            });
        }
        return next.doneIfChanged(new CommandResult.Done());
    }

    static Applied forgetFolder(ClusterImage image, ForgetRemoteFolder command) {
        return ImageBuilder.of(image)
                .remote(remote -> remote.withoutFolder(command.folder()))
                .doneIfChanged(new CommandResult.Done());
    }

    private static PartitionImage requirePartition(TopicImage topic, int index) {
        if (index < 0 || index >= topic.partitions().size()) {
            throw new RefusedCommandException(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + topic.name() + "' has no partition " + index);
        }
        return topic.partitions().get(index);
    }

    private static RemoteTopic requireTiered(ClusterImage image, TopicImage topic) {
        return image.remote()
                .topic(topic.id())
                .orElseThrow(() -> new RefusedCommandException(
                        Errors.INVALID_REQUEST,
                        "Topic '" + topic.name() + "' does not have remote.storage.enable=true"));
    }

    private static void requireValid(RemoteLog log, RemoteLog before) {
        if (log.startOffset() < before.startOffset()
                || log.endOffset() < before.endOffset()
                || log.startOffset() > log.endOffset()
                || log.isEmpty() != (log.startOffset() == log.endOffset())
                || log.isEmpty() != log.manifest().isEmpty()) {
            throw new RefusedCommandException(Errors.INVALID_REQUEST, log + " is no valid successor of " + before);
        }
    }
}
