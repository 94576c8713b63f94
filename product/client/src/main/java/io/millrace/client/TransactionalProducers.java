package io.millrace.client;

import static io.millrace.client.AdminResponses.await;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.util.Collection;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/** Finds the producers that have written transactions to some partitions. That needs only Read on the topics. */
public final class TransactionalProducers {
    private TransactionalProducers() {}

    public static ListMultimap<TopicPartition, ProducerState> in(Admin admin, Collection<TopicPartition> partitions) {
        ListMultimap<TopicPartition, ProducerState> found = ArrayListMultimap.create();
        for (var piece : Pieces.of(partitions)) {
            RequestRetries.call(() -> await(admin.describeProducers(piece).all()))
                    .forEach((partition, state) -> state.activeProducers().stream()
                            .filter(TransactionalProducers::isTransactional)
                            .forEach(producer -> found.put(partition, producer)));
        }
        return found;
    }

    /** Only a marker gives a producer a coordinator epoch. */
    private static boolean isTransactional(ProducerState producer) {
        return producer.coordinatorEpoch().isPresent()
                || producer.currentTransactionStartOffset().isPresent();
    }
}
