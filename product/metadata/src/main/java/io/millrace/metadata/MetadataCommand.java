package io.millrace.metadata;

import io.millrace.metadata.access.DelegationTokenImage;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.Outage;
import io.millrace.metadata.remote.RemoteImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RemotePartition;
import io.millrace.metadata.remote.RemoteTopic;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.StateChange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/**
 * A command that changes the {@link ClusterImage}. Contains all times and random values that it needs, so that every broker applies it
 * with the same result.
 */
public sealed interface MetadataCommand {
    /** The first command of a cluster. Refused if the cluster exists. */
    record CreateCluster(Uuid clusterId, int featureLevel) implements MetadataCommand {}

    /**
     * Registers a broker at its start. A fenced broker leaves all in-sync replicas until {@link ChangeBrokerState} unfences it. An unfenced
     * one becomes leader of the partitions that it led, and of those without a leader for which it is in sync. The leader epoch grows, which
     * separates new records from those that its previous run may have lost.
     */
    record RegisterBroker(BrokerRegistration broker, DataLoss loss) implements MetadataCommand {
        /** A broker that has lost no records. */
        public RegisterBroker(BrokerRegistration broker) {
            this(broker, DataLoss.NONE);
        }
    }

    /** The acknowledged records that a broker may have lost since its previous run. */
    enum DataLoss {
        /** None: the broker was stopped cleanly, or the machine kept running. */
        NONE,
        /** The machine went down: the last records of topics with durability=memory. */
        MEMORY_TOPICS,
        /** The machine went down, and durability=memory is the broker's default: the last records of topics without durability=disk. */
        ALL_BUT_DISK_TOPICS,
        /** The data directory is new: all records. */
        ALL
    }

    /** Removes a broker for good, or until it registers again. Refused unless it is fenced. Partitions keep it as a replica. */
    record UnregisterBroker(int brokerId) implements MetadataCommand {}

    /**
     * Fences or unfences a broker, or starts its controlled shutdown, and updates its partitions.
     *
     * @param brokerEpoch epoch of the registration: the command is refused if the broker has registered again
     */
    record ChangeBrokerState(int brokerId, long brokerEpoch, BrokerState state) implements MetadataCommand {}

    /** Reports failed log directories. Their replicas leave the in-sync replicas and lose their leadership. */
    record MarkDirectoriesOffline(int brokerId, long brokerEpoch, List<Uuid> directories) implements MetadataCommand {}

    /** Reports in which log directories a broker stores its replicas. The result is {@link CommandResult.PartitionResults}. */
    record AssignDirectories(int brokerId, long brokerEpoch, List<DirectoryAssignment> assignments)
            implements MetadataCommand {}

    /**
     * @param directory id of a log directory, or {@link PartitionImage#LOST} if the replicas
     *     have lost their data
     */
    record DirectoryAssignment(Uuid directory, Uuid topicId, List<Integer> partitions) {}

    /** Changes the in-sync replicas of partitions that a broker leads. The result is {@link CommandResult.PartitionResults}. */
    record AlterPartitions(int brokerId, long brokerEpoch, List<InSyncChange> changes) implements MetadataCommand {}

    /**
     * @param leaderEpoch the epoch that the leader knows
     * @param partitionEpoch the epoch that the leader knows
     * @param recovering false when the leader has finished the recovery from an unclean election
     */
    record InSyncChange(
            Uuid topicId,
            int partition,
            int leaderEpoch,
            int partitionEpoch,
            List<InSyncReplica> inSync,
            boolean recovering) {}

    /** @param brokerEpoch epoch of the replica that has caught up (KIP-903); -1 if the leader does not know it */
    record InSyncReplica(int brokerId, long brokerEpoch) {}

    /**
     * Elects leaders. The result is {@link CommandResult.PartitionResults}.
     *
     * @param unclean true to elect any available replica for partitions without a leader, false to elect preferred leaders
     * @param topics null for all topics
     */
    record ElectLeaders(boolean unclean, @Nullable List<TopicPartitions> topics) implements MetadataCommand {}

    record TopicPartitions(String topic, List<Integer> partitions) {}

    /**
     * Starts, changes and cancels reassignments. The result is {@link CommandResult.PartitionResults}.
     *
     * @param allowReplicationFactorChange whether a partition can get more or fewer replicas than it has (KIP-860)
     * @param pins whether a user has chosen the replicas, so that automatic balancing must not move them
     */
    record AlterReassignments(List<ReplicaTarget> targets, boolean allowReplicationFactorChange, boolean pins)
            implements MetadataCommand {
        public AlterReassignments(List<ReplicaTarget> targets, boolean allowReplicationFactorChange) {
            this(targets, allowReplicationFactorChange, false);
        }
    }

    /** @param replicas the new replicas, preferred leader first; null to cancel a reassignment */
    record ReplicaTarget(
            String topic, int partition, @Nullable List<Integer> replicas) {}

    /**
     * Adds a broker to the cluster, or updates its address. A data directory keeps its broker id. The result is {@link
     * CommandResult.Admitted}.
     *
     * @param id the requested id, or {@link #ANY_ID} for the smallest free one
     * @param featureLevels feature levels that the broker supports
     */
    record AdmitBroker(
            int id,
            Uuid directory,
            String address,
            @Nullable String rack,
            FeatureLevelRange featureLevels) implements MetadataCommand {
        public static final int ANY_ID = -1;
    }

    /**
     * Allows or forbids a broker to be a voter of the metadata quorum. Refused if no possible voter would be left.
     *
     * @param directory id of the broker's data directory: the command is refused if the broker has another one
     */
    record ChangeVoterEligibility(int brokerId, Uuid directory, boolean mayVote) implements MetadataCommand {}

    /** Raises the feature level. All later commands are applied as this level defines. */
    record RaiseFeatureLevel(int level) implements MetadataCommand {}

    /**
     * Brings a cluster that no program can run any more to a feature level, and gives it the default of min.insync.replicas. Unlike {@link
     * RaiseFeatureLevel}, it does not wait for brokers that are down. It changes nothing at this level or above.
     */
    record MigrateCluster(int level) implements MetadataCommand {}

    /**
     * @param assignment broker ids for each partition, preferred leader first
     * @param configs configuration of the topic, which the handler has validated
     * @param state the first entries of the topic
     */
    record CreateTopic(
            String name, Uuid id, List<List<Integer>> assignment, Map<String, String> configs, ClusterState state)
            implements MetadataCommand {
        public CreateTopic(String name, Uuid id, List<List<Integer>> assignment, Map<String, String> configs) {
            this(name, id, assignment, configs, ClusterState.EMPTY);
        }
    }

    record DeleteTopic(Uuid id) implements MetadataCommand {}

    /**
     * Creates a topic for logs that brokers have and the metadata does not know, or adds such partitions to the topic with this id.
     * Only the first replica of each partition is in sync.
     *
     * @param topic its assignment has only the new partitions. Name and configuration count only for a new topic
     * @param firstNew as in {@link CreatePartitions}
     * @param leaderEpoch above all epochs in the logs, and at least {@link #MIN_LEADER_EPOCH}
     * @param nextProducerId above the ids of all producers of the logs
     */
    record AdoptTopic(CreateTopic topic, int firstNew, int leaderEpoch, long nextProducerId)
            implements MetadataCommand {
        /** Tells brokers that a new partition is an adopted one. */
        public static final int MIN_LEADER_EPOCH = 1_000_000;
    }

    /**
     * @param firstNew expected index of the first new partition: the command is refused if the topic has changed in the meantime
     * @param assignment broker ids for each new partition, preferred leader first
     * @param pins as in {@link AlterReassignments}
     */
    record CreatePartitions(Uuid topicId, int firstNew, List<List<Integer>> assignment, boolean pins)
            implements MetadataCommand {}

    /** Changes entries of the typed state, all or none. Refused if one belongs to a topic that does not exist. */
    record ChangeState(List<StateChange<?, ?>> changes) implements MetadataCommand {
        public ChangeState(StateChange<?, ?> change) {
            this(List.of(change));
        }
    }

    /**
     * Changes the dynamic configuration of several resources. If one change is refused, none is applied.
     *
     * @param state changes that have to be applied together with them, as in {@link ChangeState}
     */
    record ChangeConfigs(List<ConfigChange> changes, List<StateChange<?, ?>> state) implements MetadataCommand {
        public ChangeConfigs(List<ConfigChange> changes) {
            this(changes, List.of());
        }
    }

    /**
     * @param set values to set
     * @param remove names of keys to remove
     */
    record ConfigChange(ConfigResource resource, Map<String, String> set, List<String> remove) {}

    /** Allocates a block of producer ids to a broker. The result is {@link CommandResult.ProducerIds}. */
    record AllocateProducerIds(int brokerId, int count) implements MetadataCommand {}

    /**
     * Skips producer ids, so that another cluster, or a copy of this one, is unlikely to assign the same.
     *
     * @param random decides how many
     */
    record SkipProducerIds(long random) implements MetadataCommand {}

    /** Creates a user, or replaces the user's credential for a mechanism. */
    record SetScramCredential(String user, ScramMechanism mechanism, StoredScramCredential credential)
            implements MetadataCommand {}

    /** Deletes a credential. The user is deleted with the last one. */
    record DeleteScramCredential(String user, ScramMechanism mechanism) implements MetadataCommand {}

    /** Adds ACLs. Those that exist already stay as they are. From the first one on, ACLs are enforced. */
    record CreateAcls(List<AclBinding> acls) implements MetadataCommand {}

    /** Deletes the ACLs that match any filter. The result is {@link CommandResult.DeletedAcls}. */
    record DeleteAcls(List<AclBindingFilter> filters) implements MetadataCommand {}

    /**
     * Changes the groups of users, all or none.
     *
     * @param add groups by user, as {@code remove}
     * @param activate inactive groups whose ACLs are to match from now on
     * @param deactivate groups that no ACL names yet, and whose ACLs are about to be copied from a cluster in which they match nobody
     */
    record AlterUserGroups(
            Map<String, List<String>> add,
            Map<String, List<String>> remove,
            List<String> activate,
            List<String> deactivate)
            implements MetadataCommand {
        /** All groups that it names. */
        public Stream<String> groups() {
            return Stream.of(add.values(), remove.values(), List.of(activate, deactivate))
                    .flatMap(Collection::stream)
                    .flatMap(List::stream);
        }
    }

    /** Sets and removes quota values of several users, client ids and IP addresses, all or none. */
    record AlterClientQuotas(List<ClientQuotaChange> changes) implements MetadataCommand {}

    /**
     * @param set quota values to set, by key
     * @param remove keys to remove
     */
    record ClientQuotaChange(ClientQuotaEntity entity, Map<String, Double> set, List<String> remove) {}

    /** Creates a delegation token, or replaces it after its expiry time has changed. */
    record SetDelegationToken(DelegationTokenImage token) implements MetadataCommand {}

    record DeleteDelegationTokens(List<String> ids) implements MetadataCommand {}

    /** Sets versions of Kafka features, such as {@code group.version}. */
    record SetFeatureVersions(Map<String, Integer> versions) implements MetadataCommand {}

    /**
     * Starts, changes and cancels automatic moves: reassignments that the controller has decided itself. They never change a
     * reassignment of a user, and do not make replicas or their number explicit. A {@linkplain MoveKind#isPlanned planned} move that only changes the
     * order of replicas also elects the new preferred leader. The result is {@link CommandResult.PartitionResults}.
     *
     * @param reason for operators: what the moves do and why, such as "rebuilding replicas, because broker 3 is absent"
     */
    record MoveReplicas(MoveKind kind, String reason, List<PartitionMove> moves) implements MetadataCommand {}

    /**
     * @param partitionEpoch the epoch with which the move was planned: it is refused if the partition has changed since
     * @param replicas the new replicas, preferred leader first; {@link AutomaticMove#original} to cancel a move
     */
    record PartitionMove(Uuid topicId, int partition, int partitionEpoch, List<Integer> replicas) {}

    /**
     * Stores a plan for the controller. It replaces the waiting steps of a plan with the same purpose, and takes over its active ones.
     *
     * @param appends whether it is a further part of that plan instead
     */
    record RequestMoves(MovePlan plan, boolean appends) implements MetadataCommand {}

    /** Starts the steps of a request below an index, and skips those that are no longer possible. */
    record AdvanceMoves(long requestId, int until) implements MetadataCommand {}

    /** Records the result of a request, and moves the partitions of its active steps back. */
    record EndMoves(long requestId, boolean cancelled) implements MetadataCommand {}

    /** Replaces the recorded outages, from which the next controller continues. */
    record RecordOutages(List<Outage> outages) implements MetadataCommand {}

    /**
     * Starts or ends the maintenance of a broker. A broker in maintenance leads only partitions that have no other in-sync replica.
     *
     * @param timeMs the present time
     */
    record SetMaintenance(int brokerId, boolean inMaintenance, long timeMs) implements MetadataCommand {}

    /**
     * Changes the link of a standby, the marks of its topics and its role together. It is refused unless all are as expected.
     *
     * @param role empty below feature level 12
     */
    record ChangeStandby(
            Optional<StandbyLink> expected,
            Optional<StandbyLink> link,
            List<MarkChange> topics,
            Optional<PairRoleChange> role)
            implements MetadataCommand {
        public ChangeStandby(Optional<StandbyLink> expected, Optional<StandbyLink> link, List<MarkChange> topics) {
            this(expected, link, topics, Optional.empty());
        }
    }

    /** The component names are stored. */
    record PairRoleChange(String peerId, PairRole expected, PairRole role) {}

    /** Has no effect on a topic that has been deleted. */
    record MarkChange(Uuid topicId, CopyMark expected, CopyMark mark) {}

    /**
     * Deletes a topic so that {@link RestoreTopic} can bring it back. {@link DeleteTopic} then discards it for good.
     *
     * @param timeMs the present time
     * @param maxHeapBytes limit for all deleted topics, above which the oldest are discarded
     */
    record KeepDeletedTopic(Uuid id, long timeMs, long maxHeapBytes) implements MetadataCommand {}

    /**
     * Restores a deleted topic with its configuration.
     *
     * @param idIfRenamed its id if the name is not the one that it had. Clients may still take the old id for the old name
     */
    record RestoreTopic(Uuid id, String name, Uuid idIfRenamed) implements MetadataCommand {}

    /** Discards the topics that were deleted at or before a time. */
    record ExpireDeletedTopics(long deletedUntilMs) implements MetadataCommand {}

    /** Gives up a broker's replicas of a deleted topic. The broker deletes their files only when this is applied. */
    record FreeDeletedReplicas(int brokerId, Uuid topicId, List<Integer> partitions) implements MetadataCommand {}

    /**
     * Records that a broker has found logs of topics that the metadata lacks, so that the outcomes of their open transactions are kept
     * until they are adopted. Each topic gets a {@link Deletion} that {@link Deletion#awaitsAdoption awaits adoption}.
     */
    record RecordUnknownTopics(List<UnknownTopic> topics, long timeMs) implements MetadataCommand {}

    /** @param name the name that the topic had */
    record UnknownTopic(Uuid id, String name) {}

    /**
     * Records the end of a transaction that was open when one of its topics was deleted.
     *
     * @param topicId of the {@link Deletion}
     * @param deletedMs time of the {@link Deletion}
     */
    record RecordTransactionOutcome(Uuid topicId, long deletedMs, Deletion.TransactionOutcome outcome)
            implements MetadataCommand {}

    /**
     * Reports that a broker's replica has damaged records, or has none any more. A damaged replica leads only if no intact one can.
     */
    record ReportDamage(int brokerId, long brokerEpoch, Uuid topicId, int partition, boolean damaged)
            implements MetadataCommand {}

    /**
     * Replaces the pointers of partitions that a broker leads. The result is {@link CommandResult.PartitionResults}. Applying it a second
     * time changes nothing.
     */
    record CommitRemoteLogs(int brokerId, List<RemoteLogChange> changes) implements MetadataCommand {}

    /** @param previousVersion {@link RemoteTopic#versionOf}: the change is refused if the partition has got another pointer since */
    record RemoteLogChange(Uuid topicId, int partition, int leaderEpoch, long previousVersion, RemoteLog log) {}

    /**
     * Gives partitions without a pointer the records of another cluster, all or none. Their topics must have tiered storage. Each gets a
     * new leader epoch, above that of the records. A partition that has the same pointer already stays as it is.
     */
    record InheritRemoteLogs(List<InheritedLog> logs) implements MetadataCommand {}

    record InheritedLog(Uuid topicId, int partition, RemoteLog log) {}

    /** Records that the unused objects of partitions are deleted. */
    record RecordRemoteSweeps(List<RemoteSweep> sweeps) implements MetadataCommand {}

    /** @param version of {@link RemotePartition#toSweep} */
    record RemoteSweep(Uuid topicId, int partition, long version) {}

    /** Records that all objects in a {@linkplain RemoteImage#discarded discarded folder} are deleted. */
    record ForgetRemoteFolder(String folder) implements MetadataCommand {}

    /** Begins a restore point, whose number is the new version of the image. An earlier one that has not ended is given up. */
    record BeginRestorePoint() implements MetadataCommand {}

    /**
     * Ends a restore point, and replaces the list of kept ones.
     *
     * @param begun its number: the command is refused if another one has begun since
     */
    record KeepRestorePoints(long begun, List<RestorePoints.KeptPoint> kept) implements MetadataCommand {}

    /** Records the point from which the cluster is restored, and reserves its producer ids. Refused if one of them is allocated. */
    record RecordOrigin(RestoreOrigin origin) implements MetadataCommand {}
}
