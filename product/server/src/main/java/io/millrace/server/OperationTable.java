package io.millrace.server;

import io.millrace.broker.activity.BrokerActivity;
import io.millrace.broker.activity.VerifyOperation;
import io.millrace.broker.admin.AdoptOperation;
import io.millrace.broker.admin.AlterUserGroupsOperation;
import io.millrace.broker.admin.CancelMovesOperation;
import io.millrace.broker.admin.CheckPasswordsOperation;
import io.millrace.broker.admin.DescribeLoginOperation;
import io.millrace.broker.admin.DescribeMovesOperation;
import io.millrace.broker.admin.DescribeUserGroupsOperation;
import io.millrace.broker.admin.DiscardOperation;
import io.millrace.broker.admin.FreeTopicOperation;
import io.millrace.broker.admin.GiveUpOperation;
import io.millrace.broker.admin.MaintenanceOperation;
import io.millrace.broker.admin.MoveOperation;
import io.millrace.broker.admin.PinOperation;
import io.millrace.broker.admin.UndeleteOperation;
import io.millrace.broker.api.share.AwaitRecordsOperation;
import io.millrace.broker.api.share.CountDeadLettersOperation;
import io.millrace.broker.api.share.FindGivenUpJobsOperation;
import io.millrace.broker.api.share.ListDeadLettersOperation;
import io.millrace.broker.api.share.ListUnfinishedJobsOperation;
import io.millrace.broker.api.share.RedriveOperation;
import io.millrace.broker.api.share.SettleRecordsOperation;
import io.millrace.broker.api.share.ShareCountsOperation;
import io.millrace.broker.api.share.StartQueueOperation;
import io.millrace.broker.api.topics.ReassignOperation;
import io.millrace.broker.changes.ResetOffsetsOperation;
import io.millrace.broker.connector.ChangeConnectorOperation;
import io.millrace.broker.connector.CompareConnectorOperation;
import io.millrace.broker.connector.ConnectorReports;
import io.millrace.broker.connector.DescribeConnectorOffsetsOperation;
import io.millrace.broker.connector.DescribeConnectorsOperation;
import io.millrace.broker.connector.ListConnectorClassesOperation;
import io.millrace.broker.connector.ValidateConnectorOperation;
import io.millrace.broker.connector.WorkerRequests;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.broker.teams.DescribeTeamsOperation;
import io.millrace.broker.teams.ExpireTransactionalIdsOperation;
import io.millrace.broker.teams.LocalTeamUse;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.TeamRanges;
import io.millrace.registry.route.RegistryOperation;
import io.millrace.server.StartupStages.Brokers;
import io.millrace.server.StartupStages.Extensions;
import io.millrace.server.StartupStages.Metadata;
import io.millrace.server.settings.HandlerSettings;
import io.millrace.storage.LogStore.RetentionHold;
import java.util.ArrayList;
import java.util.List;

/** Lists Millrace's own operations, and gives each the parts of the broker that it uses. */
final class OperationTable {
    private OperationTable() {}

    static OperationDispatcher dispatcher(
            BrokerConfig config,
            Metadata metadata,
            Brokers brokers,
            BrokerServices services,
            Extensions extensions,
            LocalTeamUse teams,
            RetentionHold jobs) {
        MetadataLog log = metadata.log();
        HandlerSettings settings = HandlerSettings.of(config.values());
        BrokerActivity activity = extensions.activity().local();
        ShareGroups shares = extensions.shares();
        var connectors = new ConnectorReports(log::image, brokers.requests());
        var workers = new WorkerRequests(connectors, log::image, brokers.requests());
        List<Operation<?, ?>> all = new ArrayList<>();
        all.add(new AdoptOperation(log, settings.topicDefaults()));
        all.add(new AlterUserGroupsOperation(extensions.changes()));
        all.add(new AwaitRecordsOperation(shares.requests()));
        all.add(new CancelMovesOperation(log));
        all.add(new ChangeConnectorOperation(workers));
        all.add(new CheckPasswordsOperation(log));
        all.add(new CountDeadLettersOperation(shares.deadLetters()));
        all.add(new DescribeConnectorOffsetsOperation(workers));
        all.add(new DescribeConnectorsOperation(connectors));
        all.add(new ListConnectorClassesOperation(workers));
        all.add(new ValidateConnectorOperation(workers));
        all.add(new CompareConnectorOperation(workers));
        all.add(new DescribeLoginOperation(log));
        all.add(new DescribeMovesOperation(log));
        all.add(new DescribeTeamsOperation(log, metadata.teams()::teams, teams));
        all.add(new DescribeUserGroupsOperation(log, extensions.administrators()));
        all.add(new DiscardOperation(brokers.replication().replicas(), settings.deleteTopics()));
        all.add(new ExpireTransactionalIdsOperation(services.transactions()));
        all.add(new FindGivenUpJobsOperation(shares.requests()));
        all.add(new FreeTopicOperation(log, settings.deleteTopics()));
        all.add(new GiveUpOperation(brokers.replication()));
        all.add(new ListDeadLettersOperation(shares.requests()));
        all.add(new ListUnfinishedJobsOperation(shares.coordinator()));
        all.add(new MaintenanceOperation(log));
        all.add(new MoveOperation(log, false));
        all.add(new MoveOperation(log, true));
        all.add(new PinOperation(log));
        all.add(new ReassignOperation(log));
        all.add(new RedriveOperation(shares.states(), shares.requests(), shares.latest()));
        all.add(new RegistryOperation(extensions.registry()));
        all.add(new ResetOffsetsOperation(log, services.components().groups()));
        all.add(new SettleRecordsOperation(shares.requests()));
        all.add(new ShareCountsOperation(shares.states(), shares.requests(), shares.latest()));
        all.add(new StartQueueOperation(services.components().groups(), shares.states()));
        all.add(new UndeleteOperation(log, new TeamRanges(metadata.config()), jobs));
        for (VerifyOperation.Target target : VerifyOperation.Target.values()) {
            all.add(new VerifyOperation(activity, target));
        }
        all.addAll(extensions.activity().reports());
        all.addAll(extensions.copies());
        return new OperationDispatcher(
                metadata.brokerId(),
                log,
                metadata.node()::controllerId,
                brokers.connections()::operations,
                activity.history(),
                OperationDispatcher.byName(all));
    }
}
