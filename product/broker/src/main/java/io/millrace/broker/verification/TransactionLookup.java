package io.millrace.broker.verification;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Looks up the transactions of producers at all transaction coordinators of the cluster. Blocks, so it needs a virtual
 * thread.
 */
record TransactionLookup(BrokerRequests brokers, Supplier<ClusterImage> image) {
    private static final long RESPONSE_TIMEOUT_SECONDS = 30;
    /** Version of both requests. */
    private static final short VERSION = 0;

    /** A partition that is part of the transaction of a producer. */
    record TransactionPartition(long producerId, TopicPartition partition) {}

    /**
     * Returns all partitions in transactions of these producers.
     *
     * @throws IOException if a coordinator does not return a complete list, since a missing transaction proves nothing
     *     then
     */
    Set<TransactionPartition> partitionsOf(Set<Long> producerIds) throws IOException, InterruptedException {
        Set<TransactionPartition> partitions = new HashSet<>();
        for (int coordinator : coordinators()) {
            ListTransactionsResponseData transactions = request(
                    coordinator,
                    new ListTransactionsRequestData().setProducerIdFilters(List.copyOf(producerIds)),
                    new ListTransactionsResponseData());
            throwOnError(transactions.errorCode());
            List<String> ids = transactions.transactionStates().stream()
                    .map(ListTransactionsResponseData.TransactionState::transactionalId)
                    .toList();
            if (!ids.isEmpty()) {
                addPartitions(coordinator, ids, partitions);
            }
        }
        return partitions;
    }

    private Set<Integer> coordinators() throws IOException {
        Set<Integer> leaders = new HashSet<>();
        TopicImage topic = image.get().topic(Topic.TRANSACTION_STATE_TOPIC_NAME).orElse(null);
        for (PartitionImage partition : topic == null ? List.<PartitionImage>of() : topic.partitions()) {
            if (partition.leader() < 0) {
                throw new IOException("A partition of " + Topic.TRANSACTION_STATE_TOPIC_NAME + " has no leader");
            }
            leaders.add(partition.leader());
        }
        return leaders;
    }

    private void addPartitions(int coordinator, List<String> ids, Set<TransactionPartition> partitions)
            throws IOException, InterruptedException {
        DescribeTransactionsResponseData descriptions = request(
                coordinator,
                new DescribeTransactionsRequestData().setTransactionalIds(ids),
                new DescribeTransactionsResponseData());
        for (TransactionState transaction : descriptions.transactionStates()) {
            throwOnError(transaction.errorCode());
            for (TopicData topic : transaction.topics()) {
                topic.partitions()
                        .forEach(index -> partitions.add(new TransactionPartition(
                                transaction.producerId(), new TopicPartition(topic.topic(), index))));
            }
        }
    }

    private static void throwOnError(short error) throws IOException {
        if (error != Errors.NONE.code()) {
            throw new IOException("A transaction coordinator returned " + Errors.forCode(error));
        }
    }

    private <T extends ApiMessage> T request(int coordinator, ApiMessage request, T response)
            throws IOException, InterruptedException {
        CompletableFuture<T> future =
                brokers.send(coordinator, ApiKeys.forId(request.apiKey()), VERSION, request, response);
        try {
            return future.get(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("No response from transaction coordinator " + coordinator, e);
        }
    }
}
