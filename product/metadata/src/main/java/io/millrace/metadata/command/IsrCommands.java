package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.legacy.LegacyRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Applies changes of in-sync replicas that a partition leader requests, with the checks and error codes of Kafka's controller (KIP-497,
 * KIP-704, KIP-841, KIP-903).
 */
final class IsrCommands {
    private IsrCommands() {}

    static Applied alter(ClusterImage image, AlterPartitions command) {
        BrokerCommands.requireCurrent(image, command.brokerId(), command.brokerEpoch());
        ImageBuilder next = ImageBuilder.of(image);
        List<PartitionResult> results = new ArrayList<>();
        for (InSyncChange change : command.changes()) {
            results.add(alter(next, command.brokerId(), change));
        }
        return next.doneIfChanged(new PartitionResults(results));
    }

    private static PartitionResult alter(ImageBuilder next, int leader, InSyncChange change) {
        ClusterImage image = next.image();
        Optional<TopicImage> found = image.topic(change.topicId());
        if (found.isEmpty()) {
            return result("", change, Errors.UNKNOWN_TOPIC_ID, null);
        }
        TopicImage topic = found.get();
        if (change.partition() < 0 || change.partition() >= topic.partitions().size()) {
            return result(topic.name(), change, Errors.UNKNOWN_TOPIC_OR_PARTITION, null);
        }
        PartitionImage before = topic.partitions().get(change.partition());
        Errors error = check(image, leader, before, change);
        if (error != Errors.NONE) {
            return result(topic.name(), change, error, before);
        }
        PartitionImage after = new PartitionChangeBuilder(
                        before, ElectionSettings.of(image, topic.name()), image.brokers())
                .inSync(change.inSync().stream().map(InSyncReplica::brokerId).toList())
                .recovering(change.recovering())
                .build();
        next.partition(topic.name(), change.partition(), after);
        // The change may be a handover, or complete a reassignment that removes the leader. It is applied, and the
        // error tells the leader to update its metadata.
        return result(topic.name(), change, after.leader() == leader ? Errors.NONE : Errors.NEW_LEADER_ELECTED, after);
    }

    private static Errors check(ClusterImage image, int leader, PartitionImage partition, InSyncChange change) {
        if (change.leaderEpoch() > partition.leaderEpoch() || change.partitionEpoch() > partition.partitionEpoch()) {
            return Errors.NOT_CONTROLLER;
        }
        if (change.leaderEpoch() < partition.leaderEpoch()) {
            return Errors.FENCED_LEADER_EPOCH;
        }
        if (partition.leader() != leader) {
            return Errors.INVALID_REQUEST;
        }
        if (change.partitionEpoch() < partition.partitionEpoch()) {
            return Errors.INVALID_UPDATE_VERSION;
        }
        if (!isValid(image, partition, change)) {
            return Errors.INVALID_REQUEST;
        }
        return change.inSync().stream().allMatch(replica -> isEligible(image, partition, replica))
                ? Errors.NONE
                : Errors.INELIGIBLE_REPLICA;
    }

    private static boolean isValid(ClusterImage image, PartitionImage partition, InSyncChange change) {
        List<Integer> inSync =
                change.inSync().stream().map(InSyncReplica::brokerId).toList();
        boolean hasNoDuplicates = new HashSet<>(inSync).size() == inSync.size();
        boolean canRecover = partition.recovery().recovering() && inSync.size() == 1;
        // A leader that lacks records hands over by naming only the replica that has them.
        boolean isHandover = inSync.size() == 1 && !LegacyRule.NO_HANDOVER.appliesTo(image);
        return hasNoDuplicates
                && partition.replicas().containsAll(inSync)
                && (inSync.contains(partition.leader()) || isHandover)
                && (!change.recovering() || canRecover);
    }

    /** A replica can be in sync if its broker is active, its log directory is online, and the broker has not restarted since it caught up. */
    private static boolean isEligible(ClusterImage image, PartitionImage partition, InSyncReplica replica) {
        BrokerRegistration broker = image.brokers().get(replica.brokerId());
        return broker != null
                && broker.active()
                && broker.hasOnlineDir(partition.directory(broker.id()))
                && (replica.brokerEpoch() == -1 || replica.brokerEpoch() == broker.epoch());
    }

    private static PartitionResult result(
            String topic, InSyncChange change, Errors error, @Nullable PartitionImage state) {
        Uuid id = change.topicId();
        return new PartitionResult(topic, id, change.partition(), error, null, state);
    }
}
