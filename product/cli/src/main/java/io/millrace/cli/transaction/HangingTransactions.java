package io.millrace.cli.transaction;

import static io.millrace.cli.command.AdminCommand.PARTITION_ORDER;
import static io.millrace.cli.command.AdminCommand.allTopicNames;
import static io.millrace.cli.command.AdminCommand.await;
import static io.millrace.cli.command.AdminCommand.describePartitions;

import io.millrace.client.TransactionListings;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/** Finds hanging transactions (KIP-664): they are open in a partition, but no coordinator knows them. */
final class HangingTransactions {
    private HangingTransactions() {}

    /** An open transaction of a producer in one partition. */
    record OpenTransaction(TopicPartition partition, long producerId, long startOffset, long lastTimestampMs) {}

    static List<OpenTransaction> find(Admin admin) {
        var led = describePartitions(admin, allTopicNames(admin));
        led.values().removeIf(info -> info.leader() == null);
        Set<OpenTransaction> open = listOpen(admin, led.keySet());
        Set<OpenTransaction> unknown = new HashSet<>(open);
        unknown.removeAll(knownToCoordinator(admin, open));
        if (unknown.isEmpty()) {
            return List.of();
        }
        // A transaction that has ended between the two requests is not hanging.
        Set<OpenTransaction> stillOpen = listOpen(
                admin,
                unknown.stream().map(OpenTransaction::partition).distinct().toList());
        return unknown.stream()
                .filter(stillOpen::contains)
                .sorted(Comparator.comparing(OpenTransaction::partition, PARTITION_ORDER))
                .toList();
    }

    private static Set<OpenTransaction> listOpen(Admin admin, Collection<TopicPartition> partitions) {
        Set<OpenTransaction> open = new HashSet<>();
        await(admin.describeProducers(partitions).all())
                .forEach((partition, producers) -> producers
                        .activeProducers()
                        .forEach(producer -> producer.currentTransactionStartOffset()
                                .ifPresent(startOffset -> open.add(new OpenTransaction(
                                        partition, producer.producerId(), startOffset, producer.lastTimestamp())))));
        return open;
    }

    private static Set<OpenTransaction> knownToCoordinator(Admin admin, Set<OpenTransaction> open) {
        if (open.isEmpty()) {
            return Set.of();
        }
        var options = new ListTransactionsOptions()
                .filterProducerIds(
                        open.stream().map(OpenTransaction::producerId).collect(Collectors.toSet()));
        List<String> ids = TransactionListings.read(admin, options).stream()
                .map(TransactionListing::transactionalId)
                .toList();
        Collection<TransactionDescription> known =
                await(admin.describeTransactions(ids).all()).values();
        return open.stream()
                .filter(transaction -> known.stream()
                        .anyMatch(each -> each.producerId() == transaction.producerId()
                                && each.topicPartitions().contains(transaction.partition())))
                .collect(Collectors.toSet());
    }
}
