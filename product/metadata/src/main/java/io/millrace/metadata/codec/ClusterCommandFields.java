package io.millrace.metadata.codec;

import static io.millrace.metadata.codec.CommandFormatV1.IN_SYNC_REPLICA_BYTES;
import static io.millrace.metadata.codec.CommandFormatV1.MIN_DIRECTORY_ASSIGNMENT_BYTES;
import static io.millrace.metadata.codec.CommandFormatV1.MIN_IN_SYNC_CHANGE_BYTES;
import static io.millrace.metadata.codec.CommandFormatV1.MIN_REPLICA_TARGET_BYTES;
import static io.millrace.metadata.codec.CommandFormatV1.MIN_TOPIC_PARTITIONS_BYTES;
import static io.millrace.metadata.codec.CommandFormatV1.UUID_BYTES;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.DirectoryAssignment;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.ReportDamage;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Reads and writes the bodies of commands for brokers and their replicas. */
final class ClusterCommandFields {
    private ClusterCommandFields() {}

    static void write(MetadataWriter out, RegisterBroker register) {
        BrokerFields.write(out, register.broker());
        out.int8(
                switch (register.loss()) {
                    case NONE -> CommandFormatV2.LOSS_NONE;
                    case MEMORY_TOPICS -> CommandFormatV2.LOSS_MEMORY_TOPICS;
                    case ALL_BUT_DISK_TOPICS -> CommandFormatV2.LOSS_ALL_BUT_DISK_TOPICS;
                    case ALL -> CommandFormatV2.LOSS_ALL;
                });
    }

    static RegisterBroker registerBroker(MetadataReader in) {
        BrokerRegistration broker = BrokerFields.read(in);
        int loss = in.int8();
        return new RegisterBroker(
                broker,
                switch (loss) {
                    case CommandFormatV2.LOSS_NONE -> DataLoss.NONE;
                    case CommandFormatV2.LOSS_MEMORY_TOPICS -> DataLoss.MEMORY_TOPICS;
                    case CommandFormatV2.LOSS_ALL_BUT_DISK_TOPICS -> DataLoss.ALL_BUT_DISK_TOPICS;
                    case CommandFormatV2.LOSS_ALL -> DataLoss.ALL;
                    default -> throw MetadataFormatException.newer("Data loss " + loss);
                });
    }

    static void write(MetadataWriter out, AdmitBroker admit) {
        out.int32(admit.id())
                .uuid(admit.directory())
                .string(admit.address())
                .nullableString(admit.rack())
                .int32(admit.featureLevels().oldest())
                .int32(admit.featureLevels().latest());
    }

    static AdmitBroker admitBroker(MetadataReader in) {
        int id = in.int32();
        Uuid directory = in.uuid();
        String address = in.string();
        @Nullable String rack = in.nullableString();
        int oldest = in.int32();
        return new AdmitBroker(id, directory, address, rack, new FeatureLevelRange(oldest, in.int32()));
    }

    static void write(MetadataWriter out, ChangeBrokerState change) {
        BrokerFields.writeState(out.int32(change.brokerId()).int64(change.brokerEpoch()), change.state());
    }

    static ChangeBrokerState changeBrokerState(MetadataReader in) {
        int brokerId = in.int32();
        long brokerEpoch = in.int64();
        return new ChangeBrokerState(brokerId, brokerEpoch, BrokerFields.state(in.int8()));
    }

    static void write(MetadataWriter out, MarkDirectoriesOffline mark) {
        out.int32(mark.brokerId()).int64(mark.brokerEpoch()).list(mark.directories(), out::uuid);
    }

    static MarkDirectoriesOffline markDirectoriesOffline(MetadataReader in) {
        int brokerId = in.int32();
        long brokerEpoch = in.int64();
        return new MarkDirectoriesOffline(brokerId, brokerEpoch, in.list(UUID_BYTES, in::uuid));
    }

    static void write(MetadataWriter out, AssignDirectories assign) {
        out.int32(assign.brokerId())
                .int64(assign.brokerEpoch())
                .list(
                        assign.assignments(),
                        each -> out.uuid(each.directory()).uuid(each.topicId()).ints(each.partitions()));
    }

    static AssignDirectories assignDirectories(MetadataReader in) {
        int brokerId = in.int32();
        long brokerEpoch = in.int64();
        return new AssignDirectories(brokerId, brokerEpoch, in.list(MIN_DIRECTORY_ASSIGNMENT_BYTES, () -> {
            Uuid directory = in.uuid();
            Uuid topicId = in.uuid();
            return new DirectoryAssignment(directory, topicId, in.ints());
        }));
    }

    static void write(MetadataWriter out, AlterPartitions alter) {
        out.int32(alter.brokerId())
                .int64(alter.brokerEpoch())
                .list(
                        alter.changes(),
                        each -> out.uuid(each.topicId())
                                .int32(each.partition())
                                .int32(each.leaderEpoch())
                                .int32(each.partitionEpoch())
                                .list(
                                        each.inSync(),
                                        replica -> out.int32(replica.brokerId()).int64(replica.brokerEpoch()))
                                .bool(each.recovering()));
    }

    static AlterPartitions alterPartitions(MetadataReader in) {
        int brokerId = in.int32();
        long brokerEpoch = in.int64();
        return new AlterPartitions(brokerId, brokerEpoch, in.list(MIN_IN_SYNC_CHANGE_BYTES, () -> inSyncChange(in)));
    }

    private static InSyncChange inSyncChange(MetadataReader in) {
        Uuid topicId = in.uuid();
        int partition = in.int32();
        int leaderEpoch = in.int32();
        int partitionEpoch = in.int32();
        List<InSyncReplica> inSync = in.list(IN_SYNC_REPLICA_BYTES, () -> {
            int brokerId = in.int32();
            return new InSyncReplica(brokerId, in.int64());
        });
        return new InSyncChange(topicId, partition, leaderEpoch, partitionEpoch, inSync, in.bool());
    }

    static void write(MetadataWriter out, ElectLeaders elect) {
        @Nullable List<TopicPartitions> topics = elect.topics();
        out.bool(elect.unclean())
                .bool(topics == null)
                .list(
                        topics == null ? List.of() : topics,
                        each -> out.string(each.topic()).ints(each.partitions()));
    }

    static ElectLeaders electLeaders(MetadataReader in) {
        boolean unclean = in.bool();
        boolean all = in.bool();
        List<TopicPartitions> topics = in.list(MIN_TOPIC_PARTITIONS_BYTES, () -> {
            String topic = in.string();
            return new TopicPartitions(topic, in.ints());
        });
        if (all && !topics.isEmpty()) {
            throw new MetadataFormatException(
                    "Damaged metadata: a command to elect the leaders of all topics contains topics");
        }
        return new ElectLeaders(unclean, all ? null : topics);
    }

    static void write(MetadataWriter out, AlterReassignments alter) {
        out.bool(alter.allowReplicationFactorChange()).list(alter.targets(), each -> {
            @Nullable List<Integer> replicas = each.replicas();
            out.string(each.topic())
                    .int32(each.partition())
                    .bool(replicas == null)
                    .ints(replicas == null ? List.of() : replicas);
        });
    }

    static AlterReassignments alterReassignments(MetadataReader in, boolean pins) {
        boolean allowReplicationFactorChange = in.bool();
        return new AlterReassignments(
                in.list(MIN_REPLICA_TARGET_BYTES, () -> replicaTarget(in)), allowReplicationFactorChange, pins);
    }

    private static ReplicaTarget replicaTarget(MetadataReader in) {
        String topic = in.string();
        int partition = in.int32();
        boolean cancel = in.bool();
        List<Integer> replicas = in.ints();
        if (cancel && !replicas.isEmpty()) {
            throw new MetadataFormatException("Damaged metadata: a cancelled reassignment contains replicas");
        }
        return new ReplicaTarget(topic, partition, cancel ? null : replicas);
    }

    static void write(MetadataWriter out, ReportDamage report) {
        out.int32(report.brokerId())
                .int64(report.brokerEpoch())
                .uuid(report.topicId())
                .int32(report.partition())
                .bool(report.damaged());
    }

    static ReportDamage reportDamage(MetadataReader in) {
        return new ReportDamage(in.int32(), in.int64(), in.uuid(), in.int32(), in.bool());
    }
}
