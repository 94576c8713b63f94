package io.millrace.server;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.fetch.FetchSessions;
import io.millrace.broker.api.produce.StorageLimit;
import io.millrace.broker.api.records.RecordApis;
import io.millrace.broker.api.transactions.ProducerIds;
import io.millrace.broker.api.transactions.TransactionApis;
import io.millrace.broker.groups.GroupCoordinatorElections;
import io.millrace.broker.groups.ShardElections;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.state.StateBudget;
import io.millrace.replication.Replication;
import io.millrace.replication.validation.SchemaValidator;
import io.millrace.server.settings.HandlerSettings;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.internals.Topic;

/**
 * The services of a broker: its request handlers, and the replicas and coordinators that follow the cluster metadata.
 * Real and simulated brokers share this class and differ only in its components.
 */
public record BrokerServices(
        AdminApis.Components components,
        Replication replication,
        TransactionCoordinator transactions,
        ProducerIds producerIds,
        TransactionVerifier verifier,
        BrokerRequests brokers) {

    /** All handlers except those for ApiVersions and for the metadata quorum, which simulated brokers do not have. */
    public List<ApiHandler<?>> handlers(
            HandlerSettings settings,
            StateBudget fetchSessions,
            ChangeSubmitter changes,
            SchemaValidator schemas,
            StorageLimit storage) {
        List<ApiHandler<?>> handlers = new ArrayList<>();
        handlers.addAll(AdminApis.cluster(components, settings, transactions));
        handlers.addAll(AdminApis.topicsAndConfigs(components, settings, changes));
        handlers.addAll(AdminApis.controller(components));
        handlers.addAll(AdminApis.users(components.metadata(), changes));
        handlers.addAll(AdminApis.authentication());
        handlers.addAll(AdminApis.groups(components));
        handlers.addAll(AdminApis.streams(components, settings));
        handlers.addAll(AdminApis.transactionParticipants(components, verifier));
        handlers.addAll(RecordApis.handlers(
                components.metadata(),
                replication,
                verifier,
                schemas,
                storage,
                settings.fetchBytesMax(),
                new FetchSessions(settings.fetchSessionsMax(), fetchSessions)));
        handlers.addAll(TransactionApis.handlers(
                components.metadata(), producerIds, transactions, components.groups(), brokers));
        return handlers;
    }

    /**
     * Starts to follow the cluster metadata. The replicas come first: partitions must exist before they are fetched,
     * and before a coordinator loads its state from them.
     */
    public void follow() {
        MetadataLog metadata = components.metadata();
        metadata.subscribe(components.replicas());
        metadata.subscribe(replication);
        replication.repairs().start(components.logs());
        metadata.subscribe(new GroupCoordinatorElections(components.brokerId(), components.groups()));
        metadata.subscribe(new ShardElections(components.brokerId(), Topic.TRANSACTION_STATE_TOPIC_NAME, transactions));
    }
}
