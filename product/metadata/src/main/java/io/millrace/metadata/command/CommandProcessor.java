package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.legacy.LegacyCommands;
import java.util.List;

/**
 * The replicated state machine: applies a command to a cluster image. Pure and deterministic, so that all brokers get the same image, and
 * a command can be validated without being submitted. Thread-safe.
 *
 * <p>Each applied command raises {@link ClusterImage#version()} by one. A refused command returns the same image, and a result with an error
 * code of Apache Kafka.
 */
public final class CommandProcessor {
    private CommandProcessor() {}

    public static Applied apply(ClusterImage image, MetadataCommand command) {
        try {
            LegacyCommands.requireLevel(image, command);
            return switch (command) {
                case MetadataCommand.CreateCluster create -> ClusterCommands.create(image, create);
                case MetadataCommand.RegisterBroker register -> BrokerCommands.register(image, register);
                case MetadataCommand.UnregisterBroker unregister -> BrokerCommands.unregister(image, unregister);
                case MetadataCommand.ChangeBrokerState change -> BrokerCommands.changeState(image, change);
                case MetadataCommand.MarkDirectoriesOffline mark -> BrokerCommands.markDirectoriesOffline(image, mark);
                case MetadataCommand.AssignDirectories assign -> LogDirCommands.assign(image, assign);
                case MetadataCommand.AlterPartitions alter -> IsrCommands.alter(image, alter);
                case MetadataCommand.ReportDamage report -> ElectionCommands.reportDamage(image, report);
                case MetadataCommand.ElectLeaders elect -> ElectionCommands.elect(image, elect);
                case MetadataCommand.AlterReassignments alter -> ReassignmentCommands.alter(image, alter);
                case MetadataCommand.RaiseFeatureLevel raise -> ClusterCommands.raiseFeatureLevel(image, raise);
                case MetadataCommand.MigrateCluster migrate -> ClusterCommands.migrate(image, migrate);
                case MetadataCommand.AdmitBroker admit -> MembershipCommands.admit(image, admit);
                case MetadataCommand.ChangeVoterEligibility change ->
                    MembershipCommands.changeVoterEligibility(image, change);
                case MetadataCommand.CreateTopic create -> TopicCommands.create(image, create);
                case MetadataCommand.AdoptTopic adopt -> TopicCommands.adopt(image, adopt);
                case MetadataCommand.DeleteTopic delete -> TopicCommands.delete(image, delete);
                case MetadataCommand.CreatePartitions create -> TopicCommands.createPartitions(image, create);
                case MetadataCommand.ChangeConfigs change -> ConfigCommands.change(image, change);
                case MetadataCommand.ChangeState change ->
                    ConfigCommands.change(image, new MetadataCommand.ChangeConfigs(List.of(), change.changes()));
                case MetadataCommand.AllocateProducerIds allocate ->
                    ClusterCommands.allocateProducerIds(image, allocate);
                case MetadataCommand.SkipProducerIds skip -> ClusterCommands.skipProducerIds(image, skip);
                case MetadataCommand.RecordUnknownTopics unknown -> UnknownTopicCommands.record(image, unknown);
                case MetadataCommand.SetScramCredential set -> UserCommands.setCredential(image, set);
                case MetadataCommand.DeleteScramCredential delete -> UserCommands.deleteCredential(image, delete);
                case MetadataCommand.CreateAcls create -> AccessCommands.createAcls(image, create);
                case MetadataCommand.DeleteAcls delete -> AccessCommands.deleteAcls(image, delete);
                case MetadataCommand.AlterUserGroups alter -> UserGroupCommands.alter(image, alter);
                case MetadataCommand.AlterClientQuotas alter -> AccessCommands.alterQuotas(image, alter);
                case MetadataCommand.SetDelegationToken set -> AccessCommands.setToken(image, set);
                case MetadataCommand.DeleteDelegationTokens delete -> AccessCommands.deleteTokens(image, delete);
                case MetadataCommand.SetFeatureVersions set -> ClusterCommands.setFeatures(image, set);
                case MetadataCommand.MoveReplicas move -> AutomaticMoveCommands.move(image, move);
                case MetadataCommand.RequestMoves request ->
                    MoveRequestCommands.request(image, request.plan(), request.appends());
                case MetadataCommand.AdvanceMoves advance -> MoveRequestCommands.advance(image, advance);
                case MetadataCommand.EndMoves end -> MoveRequestCommands.end(ImageBuilder.of(image), end);
                case MetadataCommand.RecordOutages outages -> AutomaticMoveCommands.recordOutages(image, outages);
                case MetadataCommand.ChangeStandby change -> StandbyCommands.change(image, change);
                case MetadataCommand.SetMaintenance set -> BrokerCommands.setMaintenance(image, set);
                case MetadataCommand.KeepDeletedTopic keep -> DeletedTopicCommands.keep(image, keep);
                case MetadataCommand.RestoreTopic restore -> DeletedTopicCommands.restore(image, restore);
                case MetadataCommand.ExpireDeletedTopics expire -> DeletedTopicCommands.expire(image, expire);
                case MetadataCommand.FreeDeletedReplicas free -> DeletedReplicas.free(image, free);
                case MetadataCommand.RecordTransactionOutcome recordOutcome ->
                    DeletedTopicCommands.recordOutcome(image, recordOutcome);
                case MetadataCommand.CommitRemoteLogs commit -> RemoteLogCommands.commit(image, commit);
                case MetadataCommand.InheritRemoteLogs inherit -> RemoteLogCommands.inherit(image, inherit);
                case MetadataCommand.RecordRemoteSweeps sweeps -> RemoteLogCommands.recordSweeps(image, sweeps);
                case MetadataCommand.ForgetRemoteFolder forget -> RemoteLogCommands.forgetFolder(image, forget);
                case MetadataCommand.BeginRestorePoint _ -> RestorePointCommands.begin(image);
                case MetadataCommand.KeepRestorePoints keep -> RestorePointCommands.keep(image, keep);
                case MetadataCommand.RecordOrigin origin -> RestorePointCommands.recordOrigin(image, origin);
            };
        } catch (RefusedCommandException e) {
            return new Applied(image, new CommandResult.Refused(e.error(), e.reason()));
        }
    }
}
