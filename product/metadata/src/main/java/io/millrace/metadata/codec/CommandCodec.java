package io.millrace.metadata.codec;

import static io.millrace.metadata.codec.CommandFormatV1.ADMIT_BROKER;
import static io.millrace.metadata.codec.CommandFormatV1.ADOPT_TOPIC;
import static io.millrace.metadata.codec.CommandFormatV1.ADVANCE_MOVES;
import static io.millrace.metadata.codec.CommandFormatV1.ALLOCATE_PRODUCER_IDS;
import static io.millrace.metadata.codec.CommandFormatV1.ALTER_CLIENT_QUOTAS;
import static io.millrace.metadata.codec.CommandFormatV1.ALTER_PARTITIONS;
import static io.millrace.metadata.codec.CommandFormatV1.ALTER_REASSIGNMENTS;
import static io.millrace.metadata.codec.CommandFormatV1.ASSIGN_DIRECTORIES;
import static io.millrace.metadata.codec.CommandFormatV1.BEGIN_RESTORE_POINT;
import static io.millrace.metadata.codec.CommandFormatV1.CHANGE_BROKER_STATE;
import static io.millrace.metadata.codec.CommandFormatV1.CHANGE_CONFIGS;
import static io.millrace.metadata.codec.CommandFormatV1.CHANGE_PAIR_ROLE;
import static io.millrace.metadata.codec.CommandFormatV1.CHANGE_STANDBY;
import static io.millrace.metadata.codec.CommandFormatV1.CHANGE_STATE;
import static io.millrace.metadata.codec.CommandFormatV1.CHANGE_VOTER_ELIGIBILITY;
import static io.millrace.metadata.codec.CommandFormatV1.COMMIT_REMOTE_LOGS;
import static io.millrace.metadata.codec.CommandFormatV1.CREATE_ACLS;
import static io.millrace.metadata.codec.CommandFormatV1.CREATE_CLUSTER;
import static io.millrace.metadata.codec.CommandFormatV1.CREATE_PARTITIONS;
import static io.millrace.metadata.codec.CommandFormatV1.CREATE_TOPIC;
import static io.millrace.metadata.codec.CommandFormatV1.DELETE_ACLS;
import static io.millrace.metadata.codec.CommandFormatV1.DELETE_DELEGATION_TOKENS;
import static io.millrace.metadata.codec.CommandFormatV1.DELETE_SCRAM_CREDENTIAL;
import static io.millrace.metadata.codec.CommandFormatV1.DELETE_TOPIC;
import static io.millrace.metadata.codec.CommandFormatV1.ELECT_LEADERS;
import static io.millrace.metadata.codec.CommandFormatV1.END_MOVES;
import static io.millrace.metadata.codec.CommandFormatV1.EXPIRE_DELETED_TOPICS;
import static io.millrace.metadata.codec.CommandFormatV1.FORGET_REMOTE_FOLDER;
import static io.millrace.metadata.codec.CommandFormatV1.FREE_DELETED_REPLICAS;
import static io.millrace.metadata.codec.CommandFormatV1.INHERIT_REMOTE_LOGS;
import static io.millrace.metadata.codec.CommandFormatV1.KEEP_DELETED_TOPIC;
import static io.millrace.metadata.codec.CommandFormatV1.KEEP_RESTORE_POINTS;
import static io.millrace.metadata.codec.CommandFormatV1.MARK_DIRECTORIES_OFFLINE;
import static io.millrace.metadata.codec.CommandFormatV1.MIGRATE_CLUSTER;
import static io.millrace.metadata.codec.CommandFormatV1.MIN_CONFIG_CHANGE_BYTES;
import static io.millrace.metadata.codec.CommandFormatV1.MIN_LIST_BYTES;
import static io.millrace.metadata.codec.CommandFormatV1.MOVE_REPLICAS;
import static io.millrace.metadata.codec.CommandFormatV1.RAISE_FEATURE_LEVEL;
import static io.millrace.metadata.codec.CommandFormatV1.RECORD_ORIGIN;
import static io.millrace.metadata.codec.CommandFormatV1.RECORD_OUTAGES;
import static io.millrace.metadata.codec.CommandFormatV1.RECORD_REMOTE_SWEEPS;
import static io.millrace.metadata.codec.CommandFormatV1.RECORD_TRANSACTION_OUTCOME;
import static io.millrace.metadata.codec.CommandFormatV1.REGISTER_BROKER;
import static io.millrace.metadata.codec.CommandFormatV1.REPORT_DAMAGE;
import static io.millrace.metadata.codec.CommandFormatV1.REQUEST_MOVES;
import static io.millrace.metadata.codec.CommandFormatV1.RESTORE_TOPIC;
import static io.millrace.metadata.codec.CommandFormatV1.SET_DELEGATION_TOKEN;
import static io.millrace.metadata.codec.CommandFormatV1.SET_FEATURE_VERSIONS;
import static io.millrace.metadata.codec.CommandFormatV1.SET_MAINTENANCE;
import static io.millrace.metadata.codec.CommandFormatV1.SET_SCRAM_CREDENTIAL;
import static io.millrace.metadata.codec.CommandFormatV1.SKIP_PRODUCER_IDS;
import static io.millrace.metadata.codec.CommandFormatV1.UNREGISTER_BROKER;
import static io.millrace.metadata.codec.CommandFormatV1.VERSION;

import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataCommand.AdvanceMoves;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.AlterClientQuotas;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.BeginRestorePoint;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.ChangeVoterEligibility;
import io.millrace.metadata.MetadataCommand.CommitRemoteLogs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteAcls;
import io.millrace.metadata.MetadataCommand.DeleteDelegationTokens;
import io.millrace.metadata.MetadataCommand.DeleteScramCredential;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.EndMoves;
import io.millrace.metadata.MetadataCommand.ExpireDeletedTopics;
import io.millrace.metadata.MetadataCommand.ForgetRemoteFolder;
import io.millrace.metadata.MetadataCommand.FreeDeletedReplicas;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.KeepRestorePoints;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.MigrateCluster;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RecordOrigin;
import io.millrace.metadata.MetadataCommand.RecordOutages;
import io.millrace.metadata.MetadataCommand.RecordRemoteSweeps;
import io.millrace.metadata.MetadataCommand.RecordTransactionOutcome;
import io.millrace.metadata.MetadataCommand.RecordUnknownTopics;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReportDamage;
import io.millrace.metadata.MetadataCommand.RequestMoves;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.MetadataCommand.SetFeatureVersions;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.metadata.MetadataCommand.SkipProducerIds;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.legacy.HiddenKeyConversion;
import io.millrace.metadata.state.ClusterState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** Encodes and decodes commands, in the formats of {@link CommandFormatV1} and {@link CommandFormatV2}. Thread-safe. */
public final class CommandCodec {
    private CommandCodec() {}

    /** Encodes a command for the latest feature level. */
    public static byte[] encode(MetadataCommand command) {
        return encode(command, FeatureLevel.LATEST);
    }

    /** Encodes a command so that every broker of a cluster at this level can read it. It has the same result at any later level. */
    public static byte[] encode(MetadataCommand command, int featureLevel) {
        boolean isTyped = featureLevel >= FeatureLevel.TYPED_STATE;
        return write(isTyped ? command : HiddenKeyConversion.toHiddenKeys(command), isTyped);
    }

    private static byte[] write(MetadataCommand command, boolean isTyped) {
        MetadataWriter out = new MetadataWriter();
        switch (command) {
            case CreateCluster create ->
                header(out, CREATE_CLUSTER).uuid(create.clusterId()).int32(create.featureLevel());
            case RegisterBroker register ->
                ClusterCommandFields.write(out.int8(REGISTER_BROKER).int8(CommandFormatV2.VERSION), register);
            case UnregisterBroker unregister -> header(out, UNREGISTER_BROKER).int32(unregister.brokerId());
            case ChangeBrokerState change -> ClusterCommandFields.write(header(out, CHANGE_BROKER_STATE), change);
            case MarkDirectoriesOffline mark -> ClusterCommandFields.write(header(out, MARK_DIRECTORIES_OFFLINE), mark);
            case AssignDirectories assign -> ClusterCommandFields.write(header(out, ASSIGN_DIRECTORIES), assign);
            case AlterPartitions alter -> ClusterCommandFields.write(header(out, ALTER_PARTITIONS), alter);
            case ElectLeaders elect -> ClusterCommandFields.write(header(out, ELECT_LEADERS), elect);
            case AlterReassignments alter ->
                ClusterCommandFields.write(header(out, ALTER_REASSIGNMENTS, alter.pins()), alter);
            case RaiseFeatureLevel raise -> header(out, RAISE_FEATURE_LEVEL).int32(raise.level());
            case MigrateCluster migrate -> header(out, MIGRATE_CLUSTER).int32(migrate.level());
            case AdmitBroker admit -> ClusterCommandFields.write(header(out, ADMIT_BROKER), admit);
            case ChangeVoterEligibility change -> write(header(out, CHANGE_VOTER_ELIGIBILITY), change);
            case CreateTopic create -> write(header(out, CREATE_TOPIC, isTyped), create, isTyped);
            case AdoptTopic adopt -> write(header(out, ADOPT_TOPIC, isTyped), adopt, isTyped);
            case DeleteTopic delete -> header(out, DELETE_TOPIC).uuid(delete.id());
            case CreatePartitions create -> write(header(out, CREATE_PARTITIONS, create.pins()), create);
            case ChangeConfigs change -> write(header(out, CHANGE_CONFIGS, isTyped), change, isTyped);
            case ChangeState change -> StateFields.write(header(out, CHANGE_STATE), change.changes());
            case AllocateProducerIds allocate ->
                header(out, ALLOCATE_PRODUCER_IDS).int32(allocate.brokerId()).int32(allocate.count());
            case SkipProducerIds skip -> header(out, SKIP_PRODUCER_IDS).int64(skip.random());
            case RecordUnknownTopics unknown ->
                DeletedTopicFields.write(header(out, CommandFormatV1.RECORD_UNKNOWN_TOPICS), unknown);
            case SetScramCredential set -> UserFields.write(header(out, SET_SCRAM_CREDENTIAL), set);
            case DeleteScramCredential delete -> UserFields.write(header(out, DELETE_SCRAM_CREDENTIAL), delete);
            case CreateAcls create -> AccessFields.writeAcls(header(out, CREATE_ACLS), create.acls());
            case DeleteAcls delete -> AccessFields.write(header(out, DELETE_ACLS), delete);
            case MetadataCommand.AlterUserGroups alter ->
                UserFields.write(header(out, CommandFormatV1.ALTER_USER_GROUPS), alter);
            case AlterClientQuotas alter -> AccessFields.write(header(out, ALTER_CLIENT_QUOTAS), alter);
            case SetDelegationToken set -> AccessFields.writeToken(header(out, SET_DELEGATION_TOKEN), set.token());
            case DeleteDelegationTokens delete ->
                header(out, DELETE_DELEGATION_TOKENS).list(delete.ids(), out::string);
            case SetFeatureVersions set -> FeatureFields.write(header(out, SET_FEATURE_VERSIONS), set.versions());
            case MoveReplicas move -> MoveFields.write(header(out, MOVE_REPLICAS), move);
            case RequestMoves request ->
                MoveFields.write(header(out, REQUEST_MOVES), request.plan()).bool(request.appends());
            case AdvanceMoves advance ->
                header(out, ADVANCE_MOVES).int64(advance.requestId()).int32(advance.until());
            case EndMoves end -> header(out, END_MOVES).int64(end.requestId()).bool(end.cancelled());
            case RecordOutages outages -> MoveFields.writeOutages(header(out, RECORD_OUTAGES), outages.outages());
            case ReportDamage report -> ClusterCommandFields.write(header(out, REPORT_DAMAGE), report);
            case SetMaintenance set -> MoveFields.write(header(out, SET_MAINTENANCE), set);
            case KeepDeletedTopic keep -> DeletedTopicFields.write(header(out, KEEP_DELETED_TOPIC), keep);
            case RestoreTopic restore -> DeletedTopicFields.write(header(out, RESTORE_TOPIC), restore);
            case ExpireDeletedTopics expire ->
                header(out, EXPIRE_DELETED_TOPICS).int64(expire.deletedUntilMs());
            case FreeDeletedReplicas free -> DeletedTopicFields.write(header(out, FREE_DELETED_REPLICAS), free);
            case RecordTransactionOutcome recordOutcome ->
                DeletedTopicFields.write(header(out, RECORD_TRANSACTION_OUTCOME), recordOutcome);
            case CommitRemoteLogs commit -> RemoteFields.write(header(out, COMMIT_REMOTE_LOGS), commit);
            case InheritRemoteLogs inherit -> RemoteFields.write(header(out, INHERIT_REMOTE_LOGS), inherit);
            case RecordRemoteSweeps sweeps -> RemoteFields.write(header(out, RECORD_REMOTE_SWEEPS), sweeps);
            case ForgetRemoteFolder forget -> header(out, FORGET_REMOTE_FOLDER).string(forget.folder());
            case MetadataCommand.ChangeStandby change ->
                StandbyFields.write(header(out, change.role().isPresent() ? CHANGE_PAIR_ROLE : CHANGE_STANDBY), change);
            case BeginRestorePoint _ -> header(out, BEGIN_RESTORE_POINT);
            case KeepRestorePoints keep ->
                RestorePointFields.writeKept(header(out, KEEP_RESTORE_POINTS).int64(keep.begun()), keep.kept());
            case RecordOrigin restored -> RestorePointFields.write(header(out, RECORD_ORIGIN), restored.origin());
        }
        return out.toBytes();
    }

    /**
     * @throws MetadataFormatException if the bytes are damaged, or contain a command that this version does not support
     */
    public static MetadataCommand decode(ByteBuffer bytes) {
        MetadataReader in = new MetadataReader(bytes);
        int tag = in.int8();
        int version = in.int8();
        if (version < VERSION || version > latestVersion(tag)) {
            throw MetadataFormatException.newer("Version " + version + " of metadata command " + tag);
        }
        MetadataCommand command = tag == REGISTER_BROKER && version == VERSION
                ? new RegisterBroker(BrokerFields.readV1(in))
                : body(tag, version, in);
        in.requireEnd();
        return version == VERSION ? HiddenKeyConversion.toTypedState(command) : command;
    }

    private static int latestVersion(int tag) {
        return switch (tag) {
            case REGISTER_BROKER, CREATE_PARTITIONS, ALTER_REASSIGNMENTS, CREATE_TOPIC, ADOPT_TOPIC, CHANGE_CONFIGS ->
                CommandFormatV2.VERSION;
            default -> VERSION;
        };
    }

    private static MetadataCommand body(int tag, int version, MetadataReader in) {
        return switch (tag) {
            case CREATE_CLUSTER -> createCluster(in);
            case REGISTER_BROKER -> ClusterCommandFields.registerBroker(in);
            case CREATE_TOPIC -> createTopic(in, version);
            case ADOPT_TOPIC -> new AdoptTopic(createTopic(in, version), in.int32(), in.int32(), in.int64());
            case DELETE_TOPIC -> new DeleteTopic(in.uuid());
            case CREATE_PARTITIONS -> createPartitions(in, version == CommandFormatV2.VERSION);
            case CHANGE_CONFIGS -> changeConfigs(in, version);
            case CHANGE_STATE -> new ChangeState(StateFields.changes(in));
            case ALLOCATE_PRODUCER_IDS -> allocateProducerIds(in);
            case SKIP_PRODUCER_IDS -> new SkipProducerIds(in.int64());
            case CommandFormatV1.RECORD_UNKNOWN_TOPICS -> DeletedTopicFields.recordUnknown(in);
            case UNREGISTER_BROKER -> new UnregisterBroker(in.int32());
            case CHANGE_BROKER_STATE -> ClusterCommandFields.changeBrokerState(in);
            case MARK_DIRECTORIES_OFFLINE -> ClusterCommandFields.markDirectoriesOffline(in);
            case ASSIGN_DIRECTORIES -> ClusterCommandFields.assignDirectories(in);
            case ALTER_PARTITIONS -> ClusterCommandFields.alterPartitions(in);
            case ELECT_LEADERS -> ClusterCommandFields.electLeaders(in);
            case ALTER_REASSIGNMENTS -> ClusterCommandFields.alterReassignments(in, version == CommandFormatV2.VERSION);
            case RAISE_FEATURE_LEVEL -> new RaiseFeatureLevel(in.int32());
            case MIGRATE_CLUSTER -> new MigrateCluster(in.int32());
            case ADMIT_BROKER -> ClusterCommandFields.admitBroker(in);
            case CHANGE_VOTER_ELIGIBILITY -> changeVoterEligibility(in);
            case SET_SCRAM_CREDENTIAL -> UserFields.setScramCredential(in);
            case DELETE_SCRAM_CREDENTIAL -> UserFields.deleteScramCredential(in);
            case CREATE_ACLS -> new CreateAcls(AccessFields.acls(in));
            case DELETE_ACLS -> AccessFields.deleteAcls(in);
            case CommandFormatV1.ALTER_USER_GROUPS -> UserFields.alterGroups(in);
            case ALTER_CLIENT_QUOTAS -> AccessFields.alterQuotas(in);
            case SET_DELEGATION_TOKEN -> new SetDelegationToken(AccessFields.token(in));
            case DELETE_DELEGATION_TOKENS -> new DeleteDelegationTokens(in.list(Integer.BYTES, in::string));
            case SET_FEATURE_VERSIONS -> new SetFeatureVersions(FeatureFields.read(in));
            case MOVE_REPLICAS -> MoveFields.moveReplicas(in);
            case REQUEST_MOVES -> new RequestMoves(MoveFields.plan(in), in.bool());
            case ADVANCE_MOVES -> new AdvanceMoves(in.int64(), in.int32());
            case END_MOVES -> new EndMoves(in.int64(), in.bool());
            case RECORD_OUTAGES -> new RecordOutages(MoveFields.outages(in));
            case REPORT_DAMAGE -> ClusterCommandFields.reportDamage(in);
            case SET_MAINTENANCE -> MoveFields.setMaintenance(in);
            case KEEP_DELETED_TOPIC -> DeletedTopicFields.keep(in);
            case RESTORE_TOPIC -> DeletedTopicFields.restore(in);
            case EXPIRE_DELETED_TOPICS -> new ExpireDeletedTopics(in.int64());
            case FREE_DELETED_REPLICAS -> DeletedTopicFields.free(in);
            case RECORD_TRANSACTION_OUTCOME -> DeletedTopicFields.recordOutcome(in);
            case COMMIT_REMOTE_LOGS -> RemoteFields.commit(in);
            case INHERIT_REMOTE_LOGS -> RemoteFields.inherit(in);
            case RECORD_REMOTE_SWEEPS -> RemoteFields.sweeps(in);
            case FORGET_REMOTE_FOLDER -> new ForgetRemoteFolder(in.string());
            case CHANGE_STANDBY, CHANGE_PAIR_ROLE -> StandbyFields.read(in, tag == CHANGE_PAIR_ROLE);
            case BEGIN_RESTORE_POINT -> new BeginRestorePoint();
            case KEEP_RESTORE_POINTS -> new KeepRestorePoints(in.int64(), RestorePointFields.kept(in));
            case RECORD_ORIGIN -> new RecordOrigin(RestorePointFields.origin(in));
            default -> throw MetadataFormatException.newer("Version " + version + " of metadata command " + tag);
        };
    }

    private static MetadataWriter header(MetadataWriter out, int tag) {
        return out.int8(tag).int8(VERSION);
    }

    private static MetadataWriter header(MetadataWriter out, int tag, boolean isVersion2) {
        return out.int8(tag).int8(isVersion2 ? CommandFormatV2.VERSION : VERSION);
    }

    private static void write(MetadataWriter out, CreateTopic create, boolean isTyped) {
        out.string(create.name())
                .uuid(create.id())
                .list(create.assignment(), out::ints)
                .strings(create.configs());
        if (isTyped) {
            StateFields.write(out, create.state());
        }
    }

    private static void write(MetadataWriter out, ChangeConfigs change, boolean isTyped) {
        out.list(change.changes(), each -> write(out, each));
        if (isTyped) {
            StateFields.write(out, change.state());
        }
    }

    private static void write(MetadataWriter out, CreatePartitions create) {
        out.uuid(create.topicId()).int32(create.firstNew()).list(create.assignment(), out::ints);
    }

    private static void write(MetadataWriter out, ChangeVoterEligibility change) {
        out.int32(change.brokerId()).uuid(change.directory()).bool(change.mayVote());
    }

    private static void write(MetadataWriter out, AdoptTopic adopt, boolean isTyped) {
        write(out, adopt.topic(), isTyped);
        out.int32(adopt.firstNew()).int32(adopt.leaderEpoch()).int64(adopt.nextProducerId());
    }

    private static void write(MetadataWriter out, ConfigChange change) {
        ResourceFields.write(out, change.resource()).strings(change.set()).list(change.remove(), out::string);
    }

    private static MetadataCommand createCluster(MetadataReader in) {
        Uuid clusterId = in.uuid();
        return new CreateCluster(clusterId, in.int32());
    }

    private static CreateTopic createTopic(MetadataReader in, int version) {
        String name = in.string();
        Uuid id = in.uuid();
        List<List<Integer>> assignment = in.list(MIN_LIST_BYTES, in::ints);
        return new CreateTopic(
                name, id, assignment, in.strings(), version == VERSION ? ClusterState.EMPTY : StateFields.state(in));
    }

    private static ChangeConfigs changeConfigs(MetadataReader in, int version) {
        List<ConfigChange> changes = in.list(MIN_CONFIG_CHANGE_BYTES, () -> configChange(in));
        return new ChangeConfigs(changes, version == VERSION ? List.of() : StateFields.changes(in));
    }

    private static MetadataCommand createPartitions(MetadataReader in, boolean pins) {
        Uuid id = in.uuid();
        int firstNew = in.int32();
        return new CreatePartitions(id, firstNew, in.list(MIN_LIST_BYTES, in::ints), pins);
    }

    private static MetadataCommand changeVoterEligibility(MetadataReader in) {
        int brokerId = in.int32();
        Uuid directory = in.uuid();
        return new ChangeVoterEligibility(brokerId, directory, in.bool());
    }

    private static ConfigChange configChange(MetadataReader in) {
        var resource = ResourceFields.read(in);
        Map<String, String> set = in.strings();
        return new ConfigChange(resource, set, in.list(Integer.BYTES, in::string));
    }

    private static MetadataCommand allocateProducerIds(MetadataReader in) {
        int brokerId = in.int32();
        return new AllocateProducerIds(brokerId, in.int32());
    }
}
