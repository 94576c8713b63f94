package io.millrace.broker.api.transactions;

import io.millrace.api.standby.ListPendingOffsetsCall;
import io.millrace.api.standby.ListPendingOffsetsCall.PendingOffset;
import io.millrace.broker.api.Futures;
import io.millrace.broker.transactions.ListPendingOffsetsOperation;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.OperationTransport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the commit of a transaction whose records or offsets have become read-only, because the primary lacks them or has aborted them. Safe
 * for any thread.
 */
record ReadOnlyCommits(MetadataLog metadata, TransactionCoordinator transactions, BrokerRequests brokers) {
    private static final Logger LOG = LoggerFactory.getLogger(ReadOnlyCommits.class);

    /** Completes with NONE if the transaction may commit. */
    CompletableFuture<Errors> check(String transactionalId) {
        return transactions.describe(List.of(transactionalId)).thenCompose(found -> {
            TransactionState transaction = found.getFirst();
            return pendingOffsets(transaction)
                    .thenApply(offsets -> refusal(transaction, offsets))
                    .exceptionally(failure -> {
                        LOG.debug("Cannot read the offsets of the transaction {}", transactionalId, failure);
                        return Errors.COORDINATOR_LOAD_IN_PROGRESS; // the producer tries again
                    });
        });
    }

    private CompletableFuture<List<PendingOffset>> pendingOffsets(TransactionState transaction) {
        return Futures.collect(transaction.topics().stream()
                        .filter(written -> written.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME))
                        .flatMap(written -> written.partitions().stream())
                        .map(shard -> CompletableFuture.completedFuture(
                                        new ListPendingOffsetsCall.Request(shard, List.of(transaction.producerId())))
                                .thenCompose(this::ask))
                        .toList())
                .thenApply(shards -> shards.stream().flatMap(List::stream).toList());
    }

    /** A broker of version 1.2 does not know the call. Its cluster has a feature level at which no offsets are read-only. */
    private CompletableFuture<List<PendingOffset>> ask(ListPendingOffsetsCall.Request request) {
        int leader = ListPendingOffsetsOperation.leader(metadata.image(), request.shard());
        OperationTransport receiver =
                (key, version, message, response) -> brokers.send(leader, key, version, message, response);
        return receiver.find(ListPendingOffsetsCall.TYPE, request)
                .thenApply(result ->
                        result.map(ListPendingOffsetsCall.Result::offsets).orElse(List.of()));
    }

    private Errors refusal(TransactionState transaction, List<PendingOffset> offsets) {
        ClusterImage image = metadata.image();
        if (transaction.topics().stream().anyMatch(written -> ReadOnly.refusesCommits(image, written.topic()))
                || offsets.stream().anyMatch(each -> ReadOnly.refusesCommits(image, each.group(), each.topic()))) {
            return Errors.PRODUCER_FENCED;
        }
        Errors error = Errors.forCode(transaction.errorCode());
        return error == Errors.TRANSACTIONAL_ID_NOT_FOUND ? Errors.NONE : error;
    }
}
