package io.millrace.sql.continuous;

import com.google.common.collect.Maps;
import io.millrace.sql.Query;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/** Follows the input as a member of its group, and starts again from the committed state after each rebalance or temporary failure. */
public final class ContinuousQuery {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /**
     * The place where a group without offsets starts.
     *
     * @param isExplicit false if it is the default
     */
    public record Start(Function<Collection<TopicPartition>, Map<TopicPartition, Long>> offsets, boolean isExplicit) {}

    private final Pipeline pipeline;
    private final ContinuousClients clients;
    private final Consumer<byte[], byte[]> consumer;
    private final Start start;
    private final Notices notices;
    private final Function<Map<Integer, QueryCheckpoint>, Stage> stages;
    private boolean reassigned;
    private volatile boolean stopped;

    /** @throws QueryException if the query cannot run continuously */
    public ContinuousQuery(
            Pipeline pipeline, Query query, Evaluation evaluation, ContinuousClients clients, Start start) {
        this.pipeline = pipeline;
        this.clients = clients;
        this.consumer = clients.consumer();
        this.start = start;
        this.notices = evaluation.notices();
        WindowRules rules = pipeline.windows();
        if (rules == null) {
            var evaluator = new RecordEvaluator(evaluation, query);
            stages = _ -> new RecordStage(evaluator);
        } else {
            var evaluator = new WindowEvaluator(evaluation, query);
            stages = starts -> new WindowStage(rules, evaluation, evaluator, clients, starts);
        }
    }

    /** Ends {@link #run} after the current transaction. For any thread. */
    public void stop() {
        stopped = true;
    }

    public void run() {
        OutputTopic.prepare(clients, pipeline, start.isExplicit());
        consumer.subscribe(List.of(pipeline.input()), new Assignments());
        Duration pause = POLL_TIMEOUT;
        try {
            while (!stopped) {
                try {
                    // The poll tells a process that was suspended that it has lost its partitions, before it fences
                    // their new owner.
                    consumer.pause(consumer.assignment());
                    consumer.poll(pause);
                    pause = POLL_TIMEOUT;
                    if (!consumer.assignment().isEmpty()) {
                        work(consumer.assignment());
                    }
                } catch (KafkaException | IllegalStateException | UncheckedIOException e) {
                    String reason = ClientFailures.requireTemporary(e, pipeline);
                    notices.add(Notices.Kind.RETRY, () -> "Continuing from the last commit after a failure: " + reason);
                    pause = RETRY_PAUSE;
                }
                notices.tellDue();
            }
        } finally {
            notices.tellAll();
        }
    }

    private void work(Set<TopicPartition> assigned) {
        reassigned = false;
        List<Integer> indexes =
                assigned.stream().map(TopicPartition::partition).sorted().toList();
        var retention = new RetentionWarning(
                pipeline.output(), () -> OutputTopic.retentionMs(clients, pipeline.output()), notices);
        try (var output = new TransactionalOutput(
                clients.producer(pipeline.transactionalId(indexes.getFirst())), pipeline.output(), retention)) {
            output.open();
            Map<TopicPartition, OffsetAndMetadata> committed =
                    stableOffsets(assigned, indexes.subList(1, indexes.size()));
            var group = new GroupCheckpoints(
                    pipeline,
                    clients.offsets(pipeline.group()),
                    consumer.partitionsFor(pipeline.input()).size());
            if (group.queryChanged()) {
                notices.once("The group has run another query before. This one continues at its offsets.");
            }
            Map<Integer, QueryCheckpoint> starts = starts(assigned, committed, group);
            output.commit(group.encode(starts), consumer.groupMetadata()); // a restart must not evaluate --from again
            starts.forEach((partition, at) -> consumer.seek(pipeline.partition(partition), at.offset()));
            consumer.resume(assigned);
            notices.role("Reading " + assigned.size() + " partition(s) of '" + pipeline.input() + "' into '"
                    + pipeline.output() + "'.");
            try (Stage stage = stages.apply(starts)) {
                follow(stage, output, group);
            }
        }
    }

    private void follow(Stage stage, TransactionalOutput output, GroupCheckpoints group) {
        while (!stopped) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_TIMEOUT);
            if (reassigned) {
                return;
            }
            stage.add(records);
            if (stage.isDue()) {
                output.commit(group.encode(stage.write(output)), consumer.groupMetadata());
            }
            notices.tellDue();
        }
    }

    /** Aborts the transactions that earlier owners of the other partitions have left open, instead of waiting for their timeout. */
    private Map<TopicPartition, OffsetAndMetadata> stableOffsets(Set<TopicPartition> assigned, List<Integer> others) {
        List<String> open = new ArrayList<>();
        var transactions = clients.admin()
                .describeTransactions(
                        others.stream().map(pipeline::transactionalId).toList());
        for (int partition : others) {
            String id = pipeline.transactionalId(partition);
            if (isOpen(transactions.description(id))) {
                open.add(id);
            }
        }
        ContinuousClients.await(clients.admin().fenceProducers(open).all());
        return Maps.filterValues(consumer.committed(assigned), Objects::nonNull);
    }

    private static boolean isOpen(KafkaFuture<TransactionDescription> transaction) {
        try {
            return ContinuousClients.await(transaction).state() == TransactionState.ONGOING;
        } catch (TransactionalIdNotFoundException neverUsed) {
            return false;
        }
    }

    private Map<Integer, QueryCheckpoint> starts(
            Set<TopicPartition> assigned, Map<TopicPartition, OffsetAndMetadata> committed, GroupCheckpoints group) {
        Map<Integer, QueryCheckpoint> starts = new HashMap<>();
        committed.forEach((partition, offset) -> starts.put(partition.partition(), group.decode(offset)));
        long firstWindowMs =
                pipeline.windows() != null && group.isNew() ? pipeline.windows().firstStartMs() : 0;
        assigned.stream()
                .filter(partition -> !committed.containsKey(partition))
                .collect(Collectors.groupingBy(partition -> group.wasAdded(partition.partition())))
                .forEach((wasAdded, partitions) -> (wasAdded
                                ? consumer.beginningOffsets(partitions)
                                : start.offsets().apply(partitions))
                        .forEach((partition, offset) -> starts.put(
                                partition.partition(), new QueryCheckpoint(offset, 0, firstWindowMs, offset, 0))));
        return starts;
    }

    private final class Assignments implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> added) {
            reassigned |= !added.isEmpty();
            consumer.pause(added);
            added.forEach(
                    partition -> consumer.seek(partition, 0)); // keeps the consumer from looking for a position itself
            if (consumer.assignment().isEmpty()) {
                notices.role("Standing by: the group has no partition for this process.");
            }
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> removed) {
            reassigned = true;
        }
    }
}
