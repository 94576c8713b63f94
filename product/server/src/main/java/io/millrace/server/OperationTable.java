package io.millrace.server;

import io.millrace.admin.AdoptOperation;
import io.millrace.admin.AlterUserGroupsOperation;
import io.millrace.admin.CancelMovesOperation;
import io.millrace.admin.CatchUpOperation;
import io.millrace.admin.CheckPasswordsOperation;
import io.millrace.admin.DescribeLoginOperation;
import io.millrace.admin.DescribeMovesOperation;
import io.millrace.admin.DescribeRecordTimesOperation;
import io.millrace.admin.DescribeUserGroupsOperation;
import io.millrace.admin.DiscardOperation;
import io.millrace.admin.FreeTopicOperation;
import io.millrace.admin.GiveUpOperation;
import io.millrace.admin.MaintenanceOperation;
import io.millrace.admin.MoveOperation;
import io.millrace.admin.PinOperation;
import io.millrace.admin.UndeleteOperation;
import io.millrace.admin.connector.ChangeConnectorOperation;
import io.millrace.admin.connector.CheckConnectorOperation;
import io.millrace.admin.connector.ConnectorReports;
import io.millrace.admin.connector.DescribeConnectorOffsetsOperation;
import io.millrace.admin.connector.DescribeConnectorsOperation;
import io.millrace.admin.connector.ListConnectorClassesOperation;
import io.millrace.admin.connector.WorkerRequests;
import io.millrace.admin.key.CheckKeysOperation;
import io.millrace.admin.key.DescribeKeyRotationOperation;
import io.millrace.admin.key.RotateKeyOperation;
import io.millrace.admin.key.StoreKeyOperation;
import io.millrace.admin.table.CommitTableOperation;
import io.millrace.admin.table.DeleteTableOperation;
import io.millrace.admin.table.DescribeTablesOperation;
import io.millrace.api.report.VerifyCall;
import io.millrace.broker.api.topics.ReassignOperation;
import io.millrace.broker.changes.ResetOffsetsOperation;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.broker.transactions.ListPendingOffsetsOperation;
import io.millrace.insight.activity.BrokerActivity;
import io.millrace.insight.activity.VerifyOperation;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.TeamRanges;
import io.millrace.queues.redrive.CountDeadLettersOperation;
import io.millrace.queues.redrive.FindGivenUpJobsOperation;
import io.millrace.queues.redrive.ListDeadLettersOperation;
import io.millrace.queues.redrive.RedriveOperation;
import io.millrace.queues.requests.AwaitRecordsOperation;
import io.millrace.queues.requests.SettleRecordsOperation;
import io.millrace.queues.requests.ShareCountsOperation;
import io.millrace.queues.requests.StartQueueOperation;
import io.millrace.queues.retention.ListUnfinishedJobsOperation;
import io.millrace.registry.route.RegistryOperation;
import io.millrace.server.StartupStages.Brokers;
import io.millrace.server.StartupStages.Extensions;
import io.millrace.server.StartupStages.Metadata;
import io.millrace.server.settings.HandlerSettings;
import io.millrace.standby.clients.DescribeFailoverOperation;
import io.millrace.standby.clients.SetFailoverClusterOperation;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.teams.DescribeTeamsOperation;
import io.millrace.teams.ExpireTransactionalIdsOperation;
import io.millrace.teams.LocalTeamUse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists Millrace's own operations, and gives each the parts of the broker that it uses. */
final class OperationTable {
    private static final Logger LOG = LoggerFactory.getLogger(OperationTable.class);

    private OperationTable() {}

    /** Empty if the broker cannot tell, as after the failure of its first disk. The other brokers then identify the cluster. */
    private static String place(BrokerConfig config, ClusterImage image, int brokerId) {
        BrokerRegistration broker = image.brokers().get(brokerId);
        try {
            return broker == null ? "" : RemoteStorageSetup.place(config).id(broker);
        } catch (IOException e) {
            LOG.debug("Cannot identify the first data directory", e);
            return "";
        }
    }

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
        all.add(new CatchUpOperation(log));
        all.add(new ChangeConnectorOperation(workers));
        all.add(new CheckKeysOperation(extensions.keys()));
        all.add(new CheckPasswordsOperation(log));
        all.add(new CommitTableOperation(log));
        all.add(new CountDeadLettersOperation(shares.deadLetters()));
        all.add(new DeleteTableOperation(log, connectors));
        all.add(new DescribeConnectorOffsetsOperation(workers));
        all.add(new DescribeConnectorsOperation(connectors));
        all.add(new ListConnectorClassesOperation(workers));
        all.add(CheckConnectorOperation.validation(workers));
        all.add(CheckConnectorOperation.comparison(workers));
        all.add(new DescribeFailoverOperation(log));
        all.add(new DescribeKeyRotationOperation(extensions.keys()));
        all.add(new DescribeLoginOperation(log));
        all.add(new DescribeMovesOperation(log));
        all.add(new DescribeRecordTimesOperation(log, metadata.config()));
        all.add(new DescribeTablesOperation(
                log, metadata.config(), image -> place(config, image, metadata.brokerId())));
        all.add(new DescribeTeamsOperation(log, metadata.teams()::teams, teams));
        all.add(new DescribeUserGroupsOperation(log, extensions.administrators()));
        all.add(new DiscardOperation(brokers.replication().replicas(), settings.deleteTopics()));
        all.add(new ExpireTransactionalIdsOperation(services.transactions()));
        all.add(new FindGivenUpJobsOperation(shares.requests()));
        all.add(new FreeTopicOperation(log, settings.deleteTopics()));
        all.add(new GiveUpOperation(brokers.replication()));
        all.add(new ListDeadLettersOperation(shares.requests()));
        all.add(new ListPendingOffsetsOperation(log, services.components().groups()));
        all.add(new ListUnfinishedJobsOperation(shares.coordinator()));
        all.add(new MaintenanceOperation(log));
        all.add(new MoveOperation(log, false));
        all.add(new MoveOperation(log, true));
        all.add(new PinOperation(log));
        all.add(new ReassignOperation(log));
        all.add(new RedriveOperation(shares.states(), shares.requests(), shares.latest()));
        all.add(new RegistryOperation(extensions.registry()));
        all.add(new ResetOffsetsOperation(log, services.components().groups()));
        all.add(new RotateKeyOperation(extensions.keys()));
        all.add(new SetFailoverClusterOperation());
        all.add(new SettleRecordsOperation(shares.requests()));
        all.add(new ShareCountsOperation(shares.states(), shares.requests(), shares.latest()));
        all.add(new StartQueueOperation(services.components().groups(), shares.states()));
        all.add(new StoreKeyOperation(extensions.keys()));
        all.add(new UndeleteOperation(log, new TeamRanges(metadata.config()), jobs));
        for (VerifyCall.Target target : VerifyCall.Target.values()) {
            all.add(new VerifyOperation(activity, target));
        }
        all.addAll(extensions.activity().reports());
        all.addAll(extensions.copies());
        all.addAll(extensions.searches());
        return new OperationDispatcher(
                metadata.brokerId(),
                log,
                metadata.node()::controllerId,
                brokers.connections()::operations,
                activity.history(),
                OperationDispatcher.byName(all));
    }
}
