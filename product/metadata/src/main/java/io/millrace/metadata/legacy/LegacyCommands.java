package io.millrace.metadata.legacy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.RefusedCommandException;

/** Refuses the commands that an old feature level did not have. A metadata log also stores refused commands, and its replay must refuse them again. */
public final class LegacyCommands {
    private LegacyCommands() {}

    /** @throws RefusedCommandException if the image is at an old level that lacks the command */
    public static void requireLevel(ClusterImage image, MetadataCommand command) {
        FeatureLevel.require(image, firstLevel(command));
    }

    private static int firstLevel(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.AlterReassignments alter when alter.pins() -> LegacyLevel.SELF_REPAIR;
            case MetadataCommand.CreatePartitions create when create.pins() -> LegacyLevel.SELF_REPAIR;
            case MetadataCommand.UnregisterBroker _,
                    MetadataCommand.ChangeBrokerState _,
                    MetadataCommand.MarkDirectoriesOffline _,
                    MetadataCommand.AssignDirectories _,
                    MetadataCommand.AlterPartitions _,
                    MetadataCommand.ElectLeaders _,
                    MetadataCommand.AlterReassignments _,
                    MetadataCommand.AdmitBroker _,
                    MetadataCommand.ChangeVoterEligibility _ -> LegacyLevel.CLUSTER;
            case MetadataCommand.SetScramCredential _, MetadataCommand.DeleteScramCredential _ -> LegacyLevel.USERS;
            case MetadataCommand.CreateAcls _,
                    MetadataCommand.DeleteAcls _,
                    MetadataCommand.AlterClientQuotas _,
                    MetadataCommand.SetDelegationToken _,
                    MetadataCommand.DeleteDelegationTokens _,
                    MetadataCommand.SetFeatureVersions _ -> LegacyLevel.ACCESS;
            case MetadataCommand.ReportDamage _,
                    MetadataCommand.MoveReplicas _,
                    MetadataCommand.RecordOutages _,
                    MetadataCommand.SetMaintenance _,
                    MetadataCommand.KeepDeletedTopic _,
                    MetadataCommand.RestoreTopic _,
                    MetadataCommand.ExpireDeletedTopics _,
                    MetadataCommand.FreeDeletedReplicas _,
                    MetadataCommand.RecordTransactionOutcome _ -> LegacyLevel.SELF_REPAIR;
            case MetadataCommand.CommitRemoteLogs _,
                    MetadataCommand.InheritRemoteLogs _,
                    MetadataCommand.RecordRemoteSweeps _,
                    MetadataCommand.ForgetRemoteFolder _,
                    MetadataCommand.BeginRestorePoint _,
                    MetadataCommand.KeepRestorePoints _,
                    MetadataCommand.RecordOrigin _ -> LegacyLevel.TIERED_STORAGE;
            case MetadataCommand.AdoptTopic _, MetadataCommand.RequestMoves _ -> LegacyLevel.DISK_FAULTS;
            case MetadataCommand.SkipProducerIds _,
                    MetadataCommand.RecordUnknownTopics _,
                    MetadataCommand.AlterUserGroups _ -> LegacyLevel.IDENTITIES;
            case MetadataCommand.ChangeStandby change ->
                change.role().isPresent() ? FeatureLevel.TYPED_STATE : FeatureLevel.OLDEST;
            default -> 0;
        };
    }
}
