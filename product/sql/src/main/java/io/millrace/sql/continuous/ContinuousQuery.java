package io.millrace.sql.continuous;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.millrace.sql.MissingFields;
import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/** Follows the input as a member of its group, and starts again from the committed state after each rebalance or temporary failure. */
public final class ContinuousQuery {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final Pipeline pipeline;
    private final ContinuousClients clients;
    private final Consumer<byte[], byte[]> consumer;
    private final Function<Collection<TopicPartition>, Map<TopicPartition, Long>> from;
    private final Runnable refreshFiles;
    private final Runnable requireFields;
    private final GroupStart start;
    private final OutputTopic.Rows rows;
    private final Notices notices;
    private final Function<Map<Integer, QueryCheckpoint>, Stage> stages;
    private final QueryPermissions permissions;
    private final Supplier<String> transactionalIdPrefix;
    private boolean reassigned;
    private boolean isAwaitingOtherQuery;
    private volatile boolean stopped;

    /**
     * @param refreshFiles runs before each transaction
     * @param from gives the offsets of the group's first start
     * @throws QueryException if the query cannot run continuously
     */
    public ContinuousQuery(
            Pipeline pipeline,
            Query query,
            Runnable refreshFiles,
            Evaluation evaluation,
            ContinuousClients clients,
            Function<Collection<TopicPartition>, Map<TopicPartition, Long>> from) {
        this.pipeline = pipeline;
        this.clients = clients;
        this.consumer = clients.consumer();
        this.from = from;
        this.refreshFiles = refreshFiles;
        this.start = new GroupStart(pipeline, clients, evaluation.notices());
        this.requireFields = () ->
                MissingFields.requireInNewest(query.tables().getFirst(), evaluation.decoding(), start::newestRecords);
        this.notices = evaluation.notices();
        this.permissions = new QueryPermissions(pipeline, clients);
        this.transactionalIdPrefix = Suppliers.memoize(permissions::transactionalIdPrefix);
        WindowRules rules = pipeline.windows();
        if (rules == null) {
            var evaluator = new RecordEvaluator(evaluation, query);
            rows = evaluator.rows();
            stages = starts -> {
                evaluator.keepTombstones(OutputTopic.isCompacted(clients, pipeline));
                return new RecordStage(evaluator, starts);
            };
        } else {
            var evaluator = new WindowEvaluator(evaluation, query);
            rows = OutputTopic.Rows.OF_WINDOWS;
            stages = starts -> new WindowStage(rules, evaluation, evaluator, clients, starts);
        }
    }

    /** Ends {@link #run} after the current transaction. For any thread. */
    public void stop() {
        stopped = true;
    }

    /** @throws QueryException if the group belongs to another pipeline, may have lost its offsets, or if a permission is missing */
    public void check() {
        boolean isFirst = start.isFirst();
        requireFittingWindows(isFirst);
        permissions.require();
        requireFieldsUnlessChecked();
        OutputTopic.prepareLetters(clients, pipeline, true);
        OutputTopic.prepare(clients, pipeline, rows, notices, true);
    }

    /** The newest records of a query that has run may lack a field that has become rare. */
    private void requireFieldsUnlessChecked() {
        if (!new GroupCheckpoints(pipeline, clients.offsets(pipeline.group())).isQueryChecked()) {
            requireFields.run();
        }
    }

    /** A query that has run keeps its windows, because they cannot change. */
    private void requireFittingWindows(boolean isFirst) {
        WindowRules rules = pipeline.windows();
        if (isFirst && rules != null) {
            rules.requireDaysOf(ZoneId.systemDefault(), Instant.now());
        }
    }

    /** @param fromMs the time of {@code --from}, or 0. The group keeps that of its first start, and leaves out older records */
    public void run(long fromMs) {
        boolean isFirst = start.isFirst();
        requireFittingWindows(isFirst);
        requireFieldsUnlessChecked();
        // The default topic is created for the first late record. Until then, a query that has run needs no permission
        // for it.
        if (isFirst || pipeline.deadLetters() != null) {
            OutputTopic.prepareLetters(clients, pipeline, pipeline.deadLetters() == null);
        }
        OutputTopic.prepare(clients, pipeline, rows, notices, false);
        if (isFirst) {
            start.commitFirst(from, fromMs);
        }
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
                } catch (InconsistentGroupProtocolException e) {
                    awaitOtherQuery(e);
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

    /** The coordinator refuses this process while the group has members with another query. They would share the partitions. */
    private void awaitOtherQuery(InconsistentGroupProtocolException refusal) {
        if (!isAwaitingOtherQuery && !new GroupCheckpoints(pipeline, clients.offsets(pipeline.group())).hasState()) {
            throw QueryException.failed(pipeline.foreignMembers(), refusal);
        }
        isAwaitingOtherQuery = true;
        notices.role(
                "Waiting: the group '" + pipeline.group() + "' runs another query, or an older version of Millrace,"
                        + " which still writes all rows. This process takes over when you have stopped those processes.");
        try {
            Thread.sleep(RETRY_PAUSE);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private void work(Set<TopicPartition> assigned) {
        reassigned = false;
        List<Integer> indexes =
                assigned.stream().map(TopicPartition::partition).sorted().toList();
        OutputRetention retention = OutputTopic.retention(clients, pipeline);
        try (var output = new TransactionalOutput(
                clients.producer(transactionalId(indexes.getFirst())),
                pipeline,
                retention,
                () -> OutputTopic.prepareLetters(clients, pipeline, false),
                notices)) {
            output.open();
            Map<TopicPartition, OffsetAndMetadata> committed =
                    stableOffsets(assigned, indexes.subList(1, indexes.size()));
            var group = new GroupCheckpoints(pipeline, clients.offsets(pipeline.group()));
            if (group.queryChanged()) {
                notices.once("The group has run another query before. This one continues at its offsets.");
            }
            Map<Integer, QueryCheckpoint> starts = start.resume(assigned, committed, group);
            output.commit(group.encode(starts), consumer.groupMetadata()); // fails if the partitions have moved on
            starts.forEach((partition, at) -> consumer.seek(pipeline.partition(partition), at.offset()));
            consumer.resume(assigned);
            notices.role("Reading " + assigned.size() + " partition(s) of '" + pipeline.input() + "' into '"
                    + pipeline.output() + "'.");
            try (Stage stage = stages.apply(starts)) {
                follow(stage, output, group);
            }
        }
    }

    /** A process uses the id of its lowest partition, so that its successor knows which transactions to abort. */
    private String transactionalId(int partition) {
        return transactionalIdPrefix.get() + partition;
    }

    private void follow(Stage stage, TransactionalOutput output, GroupCheckpoints group) {
        while (!stopped) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_TIMEOUT);
            if (reassigned) {
                return;
            }
            // The input may have been empty at the start.
            if (!group.isQueryChecked() && Streams.stream(records).anyMatch(entry -> entry.value() != null)) {
                requireFields.run();
                group.markQueryChecked();
            }
            stage.add(records);
            if (stage.isDue()) {
                refreshFiles.run();
                Map<Integer, QueryCheckpoint> reached = stage.write(output, output::send);
                output.commit(group.encode(reached), consumer.groupMetadata());
            }
            notices.tellDue();
        }
    }

    /** Aborts the transactions that earlier owners of the other partitions have left open, instead of waiting for their timeout. */
    private Map<TopicPartition, OffsetAndMetadata> stableOffsets(Set<TopicPartition> assigned, List<Integer> others) {
        List<String> open = new ArrayList<>();
        var transactions = clients.admin()
                .describeTransactions(others.stream().map(this::transactionalId).toList());
        for (int partition : others) {
            String id = transactionalId(partition);
            if (isOpen(transactions.description(id))) {
                open.add(id);
            }
        }
        // Kafka's admin client waits up to a second between the ids of one call.
        open.stream()
                .map(id -> clients.admin().fenceProducers(List.of(id)).all())
                .toList()
                .forEach(ContinuousClients::await);
        return Maps.filterValues(consumer.committed(assigned), Objects::nonNull);
    }

    private static boolean isOpen(KafkaFuture<TransactionDescription> transaction) {
        try {
            return ContinuousClients.await(transaction).state() == TransactionState.ONGOING;
        } catch (TransactionalIdNotFoundException neverUsed) {
            return false;
        }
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
