package io.millrace.broker.api.transactions;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.coordinator.transaction.TransactionCoordinator.TransactionalProducer;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;

/**
 * AddOffsetsToTxn, versions 0 to 4 (KIP-98): adds the partition with a group's offsets to a transaction. Clients of
 * transaction version 2 do not send this request.
 */
record AddOffsetsToTxnHandler(GroupCoordinator groups, TransactionCoordinator transactions)
        implements ApiHandler<AddOffsetsToTxnRequestData> {
    private static final short FIRST_VERSION_WITH_PRODUCER_FENCED = 2;
    private static final short TRANSACTION_VERSION_0 = 0;

    @Override
    public Class<AddOffsetsToTxnRequestData> requestType() {
        return AddOffsetsToTxnRequestData.class;
    }

    @Override
    public CompletionStage<AddOffsetsToTxnResponseData> handle(
            RequestContext context, AddOffsetsToTxnRequestData request) {
        TransactionalProducer producer =
                new TransactionalProducer(request.transactionalId(), request.producerId(), request.producerEpoch());
        TreeMap<String, List<Integer>> partitions = new TreeMap<>();
        partitions.put(Topic.GROUP_METADATA_TOPIC_NAME, List.of(groups.partitionFor(request.groupId())));
        return transactions
                .add(producer, partitions, TRANSACTION_VERSION_0)
                .thenApply(error -> new AddOffsetsToTxnResponseData()
                        .setErrorCode(FencedErrorMapping.forVersion(
                                error.code(), context.apiVersion(), FIRST_VERSION_WITH_PRODUCER_FENCED)));
    }
}
