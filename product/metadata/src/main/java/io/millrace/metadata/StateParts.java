package io.millrace.metadata;

import static io.millrace.metadata.state.StatePart.Trait.AFFECTS_ELECTIONS;
import static io.millrace.metadata.state.StatePart.Trait.FIRST_VALUE_WINS;
import static io.millrace.metadata.state.StatePart.Trait.SET_BY_OPERATOR;
import static io.millrace.metadata.state.StateScope.BROKER;
import static io.millrace.metadata.state.StateScope.CLUSTER;
import static io.millrace.metadata.state.StateScope.GROUP;
import static io.millrace.metadata.state.StateScope.NAME;
import static io.millrace.metadata.state.StateScope.PARTITION;
import static io.millrace.metadata.state.StateScope.TOPIC;

import io.millrace.metadata.standby.CopyDelays;
import io.millrace.metadata.standby.CopyGap;
import io.millrace.metadata.standby.CopyLimits;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.metadata.standby.EarlierCompaction;
import io.millrace.metadata.standby.FailoverCluster;
import io.millrace.metadata.standby.FileCompaction;
import io.millrace.metadata.standby.InheritedKeys;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.ClusterKeyRotation;
import io.millrace.metadata.state.CopyKind;
import io.millrace.metadata.state.DeadLetterLogin;
import io.millrace.metadata.state.GroupNames;
import io.millrace.metadata.state.PinnedPartitions;
import io.millrace.metadata.state.StatePart;
import io.millrace.metadata.state.StateScope;
import io.millrace.metadata.state.StateScope.Single;
import io.millrace.metadata.state.StoreMarker;
import io.millrace.metadata.state.StoredTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Declares all parts of {@link ClusterImage#state}, each with the copies that get it. A part of type Boolean is a mark: its only value is
 * true. A new part needs a new feature level, because older brokers cannot read it.
 */
public final class StateParts {
    private static final Map<Integer, StatePart<?, ?>> BY_ID = new TreeMap<>();

    /** Neither backups, nor restore points, nor a standby get the part. */
    private static final Set<CopyKind> IN_NO_COPY = Set.of();

    /** The secret with which brokers authenticate each other without TLS. It never changes. */
    public static final StatePart<Single, String> BROKER_KEY =
            part(1, "broker key", CLUSTER, String.class, IN_NO_COPY, FIRST_VALUE_WINS);

    /** See {@link FullDisks}. */
    public static final StatePart<Integer, Boolean> FULL_DISKS =
            part(2, "full disks", BROKER, Boolean.class, IN_NO_COPY, AFFECTS_ELECTIONS);

    /** See {@link SlowBrokers}. */
    public static final StatePart<Integer, SlowBrokers.Mark> SLOW_BROKERS =
            part(3, "slow brokers", BROKER, SlowBrokers.Mark.class, IN_NO_COPY, AFFECTS_ELECTIONS);

    /** Marks a cluster that was created with the {@link MinInSyncDefault}. */
    public static final StatePart<Single, Boolean> MIN_IN_SYNC_BY_REPLICAS =
            part(4, "min.insync.replicas by replicas", CLUSTER, Boolean.class, IN_NO_COPY, AFFECTS_ELECTIONS);

    /** Marks the brokers whose file has min.insync.replicas=1. */
    public static final StatePart<Integer, Boolean> MIN_IN_SYNC_ONE_IN_FILE =
            part(5, "min.insync.replicas=1 in file", BROKER, Boolean.class, IN_NO_COPY, AFFECTS_ELECTIONS);

    /** Marks a cluster that was created with the default that consumers read in their rack. */
    public static final StatePart<Single, Boolean> READS_IN_RACK =
            part(6, "reads in rack", CLUSTER, Boolean.class, IN_NO_COPY);

    /** The groups that {@code super.users} in a broker's file has named before groups could match. */
    public static final StatePart<Integer, GroupNames> SUPER_GROUPS_IN_FILE =
            part(7, "super groups in file", BROKER, GroupNames.class, IN_NO_COPY);

    /** The {@code remote.storage.url} of each broker. */
    public static final StatePart<Integer, String> STORE_URLS = part(8, "store URLs", BROKER, String.class, IN_NO_COPY);

    /** The object store on which the brokers have agreed. It is removed only while the store has no records. */
    public static final StatePart<Single, StoreMarker> STORE_MARKER =
            part(9, "store marker", CLUSTER, StoreMarker.class, IN_NO_COPY, FIRST_VALUE_WINS);

    /** The levels of Kafka's features that an operator has changed, such as {@code group.version}. */
    public static final StatePart<String, Integer> KAFKA_FEATURES =
            part(10, "Kafka features", NAME, Integer.class, IN_NO_COPY, SET_BY_OPERATOR);

    /** The replication factor that a user has chosen, or 0 if the topic keeps the replicas that it has. A copy has other brokers. */
    public static final StatePart<String, Integer> CHOSEN_REPLICATION_FACTORS =
            part(11, "chosen replication factors", TOPIC, Integer.class, IN_NO_COPY);

    /** The partitions whose replicas a user has assigned. */
    public static final StatePart<String, PinnedPartitions> PINNED_PARTITIONS =
            part(12, "pinned partitions", TOPIC, PinnedPartitions.class, IN_NO_COPY);

    /** In a copy, the user that copies the group's configuration directs the dead letters. */
    public static final StatePart<String, DeadLetterLogin> DEAD_LETTER_USERS =
            part(13, "dead-letter users", GROUP, DeadLetterLogin.class, IN_NO_COPY);

    /** On a primary and on its standby: the other one, for client files. Level 11 has no such part. */
    public static final StatePart<Single, FailoverCluster> FAILOVER_CLUSTER =
            part(19, "failover cluster", CLUSTER, FailoverCluster.class, IN_NO_COPY);

    /** Makes this cluster a standby. Only {@link MetadataCommand.ChangeStandby} changes it. */
    public static final StatePart<Single, StandbyLink> STANDBY_LINK =
            part(20, "standby link", CLUSTER, StandbyLink.class, IN_NO_COPY, SET_BY_OPERATOR);

    public static final StatePart<Single, CopyProgress> COPY_PROGRESS =
            part(21, "copy progress", CLUSTER, CopyProgress.class, IN_NO_COPY);

    /** On a primary: how often each standby has copied its metadata, by the standby's cluster id. An older disk has a lower number. */
    public static final StatePart<String, Long> COPY_COUNTS = part(22, "copy counts", NAME, Long.class, IN_NO_COPY);

    /** Only {@link MetadataCommand.ChangeStandby} changes a mark. That also removes the topic's entries of the next four parts. */
    public static final StatePart<String, CopyMark> COPY_MARKS =
            part(23, "copy marks", TOPIC, CopyMark.class, IN_NO_COPY);

    /** The topics of a standby that have a stop or delayed changes. */
    public static final StatePart<String, CopyRow> COPY_ROWS = part(24, "copy rows", TOPIC, CopyRow.class, IN_NO_COPY);

    /** The time at which a copy last had all records, for the topics that later cuts have left out. */
    public static final StatePart<String, Long> COPY_COMPLETE_MS =
            part(25, "copy complete times", TOPIC, Long.class, IN_NO_COPY);

    /** The reason why the copy of a partition has stopped for good. The primary may not show that reason any longer. */
    public static final StatePart<TopicPartition, String> COPY_STOPS =
            part(26, "copy stops", PARTITION, String.class, IN_NO_COPY);

    public static final StatePart<String, CopyLimits> COPY_LIMITS =
            part(27, "copy cleanup limits", TOPIC, CopyLimits.class, IN_NO_COPY);

    public static final StatePart<String, InheritedKeys> COPY_INHERITED_KEYS =
            part(28, "inherited keys of copies", TOPIC, InheritedKeys.class, IN_NO_COPY);

    /** By the id of the other cluster. Only {@link MetadataCommand.ChangeStandby} changes a role. This part and the next three need level 12. */
    public static final StatePart<String, PairRole> PAIR_ROLES =
            part(29, "pair roles", NAME, PairRole.class, IN_NO_COPY);

    /** Marks the topics that a forced promotion would leave without records of the saved cut. The deletion of a copy sets its mark. */
    public static final StatePart<String, Boolean> INCOMPLETE_COPIES =
            part(31, "incomplete copies", NAME, Boolean.class, IN_NO_COPY);

    public static final StatePart<String, CopyDelays> COPY_DELAYS =
            part(32, "copy delays", TOPIC, CopyDelays.class, IN_NO_COPY);

    /** The last offsets that the primary has deleted before they were copied. */
    public static final StatePart<TopicPartition, CopyGap> COPY_GAPS =
            part(33, "copy gaps", PARTITION, CopyGap.class, IN_NO_COPY);

    /** On a primary. Level 11 has no such part. */
    public static final StatePart<String, EarlierCompaction> EARLIER_COMPACTIONS =
            part(34, "earlier compactions", TOPIC, EarlierCompaction.class, IN_NO_COPY);

    /** Only for the brokers whose files have such values. Level 11 has no such part. */
    public static final StatePart<Integer, FileCompaction> FILE_COMPACTIONS =
            part(35, "compaction in file", BROKER, FileCompaction.class, IN_NO_COPY);

    /** The catalogue of Iceberg tables, by name. A copy of the cluster finds a table again through its files. */
    public static final StatePart<String, StoredTable> TABLES =
            part(40, "tables", NAME, StoredTable.class, IN_NO_COPY, SET_BY_OPERATOR);

    /** Level 11 has no such part. A copy of the cluster has its own key. */
    public static final StatePart<Single, ClusterKeyRotation> KEY_ROTATION =
            part(50, "key rotation", CLUSTER, ClusterKeyRotation.class, IN_NO_COPY);

    private StateParts() {}

    private static <K, V> StatePart<K, V> part(
            int id,
            String name,
            StateScope<K> scope,
            Class<V> valueType,
            Set<CopyKind> copies,
            StatePart.Trait... traits) {
        var part = new StatePart<>(id, name, scope, valueType, copies, Set.of(traits));
        if (BY_ID.putIfAbsent(id, part) != null) {
            throw new IllegalStateException("Two parts of the cluster state have the id " + id);
        }
        return part;
    }

    public static List<StatePart<?, ?>> all() {
        return List.copyOf(BY_ID.values());
    }

    public static Optional<StatePart<?, ?>> byId(int id) {
        return Optional.ofNullable(BY_ID.get(id));
    }
}
