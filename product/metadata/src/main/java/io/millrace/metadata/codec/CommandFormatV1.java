package io.millrace.metadata.codec;

import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.legacy.ImageFormatV3;
import io.millrace.metadata.legacy.ImageFormatV4;
import io.millrace.metadata.legacy.ImageFormatV5;
import io.millrace.metadata.legacy.ImageFormatV6;
import io.millrace.metadata.legacy.ImageFormatV7;

/**
 * Version 1 of the binary format of commands.
 *
 * <p>Integers are big endian. {@code string} is an int32 length and UTF-8 bytes; length -1 stands for null where null is allowed. {@code [x]} is an
 * int32 count and that many x. {@code uuid} is two int64. A tag is never used for another command.
 *
 * <pre>
 * command                = tag int8, version int8, body
 *
 * CreateCluster          = clusterId uuid, featureLevel int32
 * RegisterBroker         = broker
 * CreateTopic            = name string, id uuid, assignment [[int32]], configs [key string, value string]
 * DeleteTopic            = id uuid
 * CreatePartitions       = topicId uuid, firstNew int32, assignment [[int32]]
 * ChangeConfigs          = [resourceType int8, resourceName string, set [key string, value string], remove [string]]
 * AllocateProducerIds    = brokerId int32, count int32
 * UnregisterBroker       = brokerId int32
 * ChangeBrokerState      = brokerId int32, brokerEpoch int64, state int8
 * MarkDirectoriesOffline = brokerId int32, brokerEpoch int64, directories [uuid]
 * AssignDirectories      = brokerId int32, brokerEpoch int64, [directory uuid, topicId uuid, partitions [int32]]
 * AlterPartitions        = brokerId int32, brokerEpoch int64, [change]
 * ElectLeaders           = unclean int8, all int8, [topic string, partitions [int32]]
 * AlterReassignments     = allowReplicationFactorChange int8,
 *                          [topic string, partition int32, cancel int8, replicas [int32]]
 * RaiseFeatureLevel      = level int32
 * MigrateCluster         = level int32
 * AdmitBroker            = id int32, directory uuid, address string, rack string, oldestLevel int32, latestLevel int32
 * ChangeVoterEligibility = brokerId int32, directory uuid, mayVote int8
 * SetScramCredential     = user string, mechanism int8, credential (see {@link ImageFormatV3})
 * DeleteScramCredential  = user string, mechanism int8
 * CreateAcls             = [acl]
 * DeleteAcls             = [acl, where name, principal and host may be null]
 * AlterClientQuotas      = [entity, set [key string, value float64], remove [string]]
 * SetDelegationToken     = token
 * DeleteDelegationTokens = [id string]
 * SetFeatureVersions     = [name string, version int32]
 * MoveReplicas           = kind int8, reason string, [topicId uuid, partition int32, partitionEpoch int32, replicas [int32]]
 * RecordOutages          = [outage] (see {@link ImageFormatV5})
 * SetMaintenance         = brokerId int32, inMaintenance int8, timeMs int64
 * ReportDamage           = brokerId int32, brokerEpoch int64, topicId uuid, partition int32, damaged int8
 * KeepDeletedTopic       = id uuid, timeMs int64, maxHeapBytes int64
 * RestoreTopic           = id uuid, name string, idIfRenamed uuid
 * ExpireDeletedTopics    = deletedUntilMs int64
 * FreeDeletedReplicas    = brokerId int32, topicId uuid, partitions [int32]
 * RecordTransactionOutcome = topicId uuid, deletedMs int64, outcome (see {@link ImageFormatV5})
 * CommitRemoteLogs       = brokerId int32, [topicId uuid, partition int32, leaderEpoch int32, previousVersion int64, remoteLog]
 * InheritRemoteLogs      = [topicId uuid, partition int32, remoteLog] (see {@link ImageFormatV6})
 * RecordRemoteSweeps     = [topicId uuid, partition int32, version int64]
 * ForgetRemoteFolder     = folder string
 * BeginRestorePoint      = no fields
 * KeepRestorePoints      = begun int64, [keptPoint] (see {@link ImageFormatV6})
 * RecordOrigin           = origin (see {@link ImageFormatV6})
 * RequestMoves           = plan (see {@link ImageFormatV7}), appends bool
 * AdvanceMoves           = requestId int64, until int32
 * EndMoves               = requestId int64, cancelled int8
 * AdoptTopic             = the fields of CreateTopic, firstNew int32, leaderEpoch int32, nextProducerId int64
 * AlterUserGroups        = add [user string, [group string]], remove (the same), activate [string], deactivate [string]
 * ChangeStandby          = expected string, link string, [topicId uuid, expected string, mark string]; each string is JSON, a link may be null
 * ChangePairRole         = the fields of ChangeStandby, role string (JSON); a ChangeStandby with a role, from level 12 on
 * ChangeState            = [change] (see {@link ImageFormatV9})
 * SkipProducerIds        = random int64
 * RecordUnknownTopics    = [id uuid, name string], timeMs int64
 *
 * broker                 = id int32, incarnation uuid, epoch int64, [endpoint], rack string, fenced int8
 * change                 = topicId uuid, partition int32, leaderEpoch int32, partitionEpoch int32,
 *                          inSync [brokerId int32, brokerEpoch int64], recovering int8
 * endpoint               = listener string, host string, port int32, securityProtocol int8
 * acl, entity, token     = see {@link ImageFormatV4}
 * </pre>
 *
 * Resource types, security protocols and SCRAM mechanisms have the numbers of Apache Kafka. {@link CommandFormatV2} defines the states.
 */
final class CommandFormatV1 {
    static final int VERSION = 1;

    static final int CREATE_CLUSTER = 1;
    static final int REGISTER_BROKER = 2;
    static final int CREATE_TOPIC = 3;
    static final int DELETE_TOPIC = 4;
    static final int CREATE_PARTITIONS = 5;
    static final int CHANGE_CONFIGS = 6;
    static final int ALLOCATE_PRODUCER_IDS = 7;
    static final int UNREGISTER_BROKER = 8;
    static final int CHANGE_BROKER_STATE = 9;
    static final int MARK_DIRECTORIES_OFFLINE = 10;
    static final int ASSIGN_DIRECTORIES = 11;
    static final int ALTER_PARTITIONS = 12;
    static final int ELECT_LEADERS = 13;
    static final int ALTER_REASSIGNMENTS = 14;
    static final int RAISE_FEATURE_LEVEL = 15;
    static final int ADMIT_BROKER = 16;
    static final int CHANGE_VOTER_ELIGIBILITY = 17;
    static final int SET_SCRAM_CREDENTIAL = 18;
    static final int DELETE_SCRAM_CREDENTIAL = 19;
    static final int CREATE_ACLS = 20;
    static final int DELETE_ACLS = 21;
    static final int ALTER_CLIENT_QUOTAS = 22;
    static final int SET_DELEGATION_TOKEN = 23;
    static final int DELETE_DELEGATION_TOKENS = 24;
    static final int SET_FEATURE_VERSIONS = 25;
    static final int MOVE_REPLICAS = 26;
    static final int RECORD_OUTAGES = 27;
    static final int SET_MAINTENANCE = 28;
    static final int KEEP_DELETED_TOPIC = 29;
    static final int RESTORE_TOPIC = 30;
    static final int EXPIRE_DELETED_TOPICS = 31;
    static final int FREE_DELETED_REPLICAS = 32;
    static final int RECORD_TRANSACTION_OUTCOME = 33;
    static final int REPORT_DAMAGE = 34;
    static final int COMMIT_REMOTE_LOGS = 35;
    static final int INHERIT_REMOTE_LOGS = 36;
    static final int RECORD_REMOTE_SWEEPS = 37;
    static final int FORGET_REMOTE_FOLDER = 38;
    static final int BEGIN_RESTORE_POINT = 39;
    static final int KEEP_RESTORE_POINTS = 40;
    static final int RECORD_ORIGIN = 41;
    static final int REQUEST_MOVES = 42;
    static final int ADVANCE_MOVES = 43;
    static final int END_MOVES = 44;
    static final int ADOPT_TOPIC = 65;
    static final int SKIP_PRODUCER_IDS = 70;
    static final int RECORD_UNKNOWN_TOPICS = 71;
    static final int ALTER_USER_GROUPS = 80;
    static final int CHANGE_STANDBY = 90;
    static final int CHANGE_STATE = 91;
    static final int CHANGE_PAIR_ROLE = 92;
    static final int MIGRATE_CLUSTER = 100;

    /** Feature levels that are supported by brokers which write version 1 of a registration. */
    static final FeatureLevelRange FEATURE_LEVELS = new FeatureLevelRange(0, 1);

    static final int UUID_BYTES = 16;
    static final int MIN_DIRECTORY_ASSIGNMENT_BYTES = 2 * UUID_BYTES + 4;
    static final int MIN_IN_SYNC_CHANGE_BYTES = UUID_BYTES + 3 * 4 + 4 + 1;
    static final int IN_SYNC_REPLICA_BYTES = 4 + 8;
    static final int MIN_TOPIC_PARTITIONS_BYTES = 4 + 4;
    static final int MIN_PARTITION_MOVE_BYTES = UUID_BYTES + 3 * 4;
    static final int MIN_REPLICA_TARGET_BYTES = 4 + 4 + 1 + 4;

    /** Size of an empty list within a list: its count. */
    static final int MIN_LIST_BYTES = 4;

    static final int MIN_CONFIG_CHANGE_BYTES = 1 + 3 * 4;
    static final int MIN_ENDPOINT_BYTES = 4 + 4 + 4 + 1;

    private CommandFormatV1() {}
}
