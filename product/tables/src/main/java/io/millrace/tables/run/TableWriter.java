package io.millrace.tables.run;

import com.google.common.base.Throwables;
import io.millrace.client.AdminResponses;
import io.millrace.formats.RecordDecoding;
import io.millrace.metadata.state.StoredTable;
import io.millrace.sql.Engine;
import io.millrace.sql.QueryException;
import io.millrace.sql.continuous.ContinuousClients;
import io.millrace.sql.continuous.LetterProducer;
import io.millrace.sql.continuous.Notices;
import io.millrace.sql.continuous.Pipeline;
import io.millrace.sql.continuous.RowQuery;
import io.millrace.system.Backoff;
import io.millrace.tables.TableException;
import io.millrace.tables.TableKeys;
import io.millrace.tables.catalog.CatalogEntry;
import io.millrace.tables.catalog.TableCatalog;
import io.millrace.tables.column.RecordColumns;
import io.millrace.tables.column.RowEncoder;
import io.millrace.tables.commit.SourceBrokers;
import io.millrace.tables.commit.StartRules;
import io.millrace.tables.commit.TableCommits;
import io.millrace.tables.commit.TableProgress;
import io.millrace.tables.file.ParquetFiles;
import io.millrace.tables.file.TimePartitioning;
import io.millrace.tables.maintenance.TableMaintenance;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/** Follows a topic into its table. After a temporary failure, it starts again from what the table has. For one thread, except for {@link #stop}. */
public final class TableWriter {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final Backoff RETRIES = new Backoff(500, 60_000);

    /** A writer that has not started, or that is to end by itself, gives up after so many failures in a row. */
    private static final int FAILURES_MAX = 3;

    private static final int INTERVALS_PER_ROUND = 10;
    private static final int ROUNDS_PER_SWEEP = 6;

    private final TableSpec spec;
    private final CatalogEntry entry;
    private final TableCommits commits;
    private final Tools tools;
    private final SourceTopic source;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private int failures;
    private int intervals = INTERVALS_PER_ROUND;
    private int rounds;

    /**
     * What a writer works with.
     *
     * @param engine writes the data files. The query has its own, which cannot open them
     * @param user gets messages about the progress
     */
    public record Tools(
            ContinuousClients clients,
            Pipeline pipeline,
            RecordDecoding decoding,
            Optional<RowQuery> query,
            Engine engine,
            Consumer<String> user) {}

    public TableWriter(TableSpec spec, CatalogEntry entry, TableCatalog catalog, Tools tools) {
        this.spec = spec;
        this.entry = entry;
        this.commits = new TableCommits(catalog);
        this.tools = tools;
        this.source = new SourceTopic(tools.clients(), spec);
    }

    /** Ends {@link #run} soon. The records since the last commit are read again at the next start. */
    public void stop() {
        stopped.countDown();
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /** Checks what can be checked without a change. */
    public void check() {
        start(source.describe(), false);
    }

    /**
     * Returns true if the table has all records that the topic had at the start.
     *
     * @param isOnce ends at that point
     * @param acceptsLoss applies to the start only
     */
    public boolean run(boolean isOnce, boolean acceptsLoss) throws InterruptedException {
        while (!isStopped()) {
            try (var letters = new LetterProducer(tools.clients(), tools.pipeline(), new Notices(tools.user()))) {
                if (follow(letters, isOnce, acceptsLoss && !commits.hasClaimed())) {
                    return true;
                }
            } catch (RuntimeException failure) {
                RuntimeException e = commits.causeOf(failure);
                failures++;
                boolean retries = isTemporary(e) && (failures < FAILURES_MAX || (commits.hasClaimed() && !isOnce));
                if (!retries || failures >= FAILURES_MAX) {
                    report(e);
                }
                if (!retries) {
                    throw e;
                }
                tools.user().accept("Continuing from the table's last commit after a failure: " + reason(e));
                var _ = stopped.await(RETRIES.delayMs(failures - 1), TimeUnit.MILLISECONDS);
            }
        }
        return false;
    }

    private static boolean isTemporary(RuntimeException failure) {
        return switch (failure) {
            case NotAuthorizedException _, ForbiddenException _, BadRequestException _ -> false;
            case CommitFailedException _,
                    CommitStateUnknownException _,
                    ValidationException _,
                    RESTException _,
                    AlreadyExistsException _,
                    UncheckedIOException _,
                    OffsetOutOfRangeException _ -> true;
            default -> AdminResponses.unwrapped(failure) instanceof RetriableException;
        };
    }

    /** The message of a failure, with that of its first cause. */
    public static String reason(RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        String cause = Throwables.getRootCause(failure).getMessage();
        return cause == null
                        || message.contains(cause)
                        || failure instanceof QueryException
                        || failure instanceof UncheckedIOException
                ? message
                : message + ": " + cause;
    }

    /** A process with the wrong options or without permission says nothing about the table, which another may be writing. */
    private void report(RuntimeException failure) {
        boolean concernsTable = failure instanceof TableException known
                ? known.kind() == TableException.Kind.STOPPED
                : commits.hasClaimed();
        if (concernsTable) {
            try {
                entry.report(reason(failure));
            } catch (KafkaException | TableException | CommitFailedException unreported) {
                tools.user().accept("The status of the table lacks the following failure: " + reason(unreported));
            }
        }
    }

    private StartRules start(SourceTopic.State topic, boolean acceptsLoss) {
        new TableGroup(tools.clients().admin(), spec.name()).requireUnused();
        Optional<TableMetadata> table = commits.load();
        table.ifPresent(found -> {
            spec.requireFitting(found);
            requireSameBrokers(found, topic.brokers());
            spec.columns().forEach(new RowEncoder(found.schema(), found.lastColumnId())::choose);
            if (TableProgress.mayBeRolledBack(found) && !acceptsLoss) {
                throw TableException.stopped(
                        "Another tool has removed rows of the table, and all snapshots of Millrace. If that was a rollback,"
                                + " the table's offsets are too new. To continue at them anyway, "
                                + StartRules.ACCEPT_LOSS);
            }
        });
        TableProgress progress = table.map(TableProgress::of).orElse(TableProgress.NONE);
        StartRules rules = source.rules(topic, progress);
        var _ = rules.resume(progress, acceptsLoss);
        return rules;
    }

    /** A cluster without an entry has been asked to take the table over. A clone has only inherited its entry. */
    private void requireSameBrokers(TableMetadata table, SourceBrokers present) {
        if (SourceBrokers.of(table).areAllReplacedBy(present)
                && entry.refresh().filter(StoredTable::hasCommit).isPresent()) {
            throw TableException.stopped("Other brokers have written the table in " + table.location()
                    + ", as happens if this cluster runs on copied or moved data directories. If it is a copy, create a table"
                    + " with another name. If the original never runs again, run 'millrace table delete " + spec.name()
                    + "', which keeps the files, and create the table again with that --location.");
        }
    }

    /** Returns true at the end of a run that has one. Returns false after a stop, and if the topic has changed. */
    private boolean follow(LetterProducer letters, boolean isOnce, boolean acceptsLoss) {
        SourceTopic.State topic = source.describe();
        StartRules rules = claim(topic, isOnce, acceptsLoss);
        Map<Integer, TableProgress.Mark> marks =
                new HashMap<>(commits.progress().marks());
        rules.starts().forEach((partition, offset) -> marks.putIfAbsent(partition, TableProgress.Mark.at(offset)));
        var consumer = tools.clients().consumer();
        consumer.assign(topic.partitions());
        offsets(marks).forEach(consumer::seek);
        consumer.commitSync(offsets(marks));
        var parquet = new ParquetFiles(tools.engine(), commits.files());
        if (!isOnce) {
            maintain(parquet, topic.nowMs(), false); // bounds the claims of a writer that fails again and again
        }
        var conversion = new RowBatch.Conversion(
                tools.decoding(),
                tools.query(),
                spec.columns(),
                letters::send,
                spec.consent().undecodable());
        for (boolean hasReachedEnds = false; ; ) {
            try (var batch = new RowBatch(commits, parquet, conversion, marks)) {
                hasReachedEnds |= fill(batch, hasReachedEnds ? null : rules.ends());
                SourceTopic.State now = isStopped() ? topic : source.describe();
                if (isStopped()
                        || !now.topicId().equals(topic.topicId())
                        || !now.clusterId().equals(topic.clusterId())
                        || SourceBrokers.of(commits.current()).areAllReplacedBy(now.brokers())) {
                    return false;
                }
                remember(now.brokers());
                if (batch.hasAdvanced()) {
                    batch.commit(letters::flush);
                    marks.putAll(batch.marks());
                } else {
                    commits.refresh();
                }
                consumer.commitSync(offsets(marks));
                maintain(parquet, now.nowMs(), isOnce && hasReachedEnds);
                entry.report("");
                failures = 0;
                if ((isOnce && hasReachedEnds)
                        || now.partitions().size() > topic.partitions().size()) {
                    return isOnce && hasReachedEnds;
                }
            }
        }
    }

    private void remember(SourceBrokers present) {
        SourceBrokers known = SourceBrokers.of(commits.current());
        SourceBrokers next = known.followedBy(present);
        if (!next.equals(known)) {
            commits.commit(table ->
                    table.updateProperties().set(TableKeys.BROKERS, next.text()).commit());
        }
    }

    private StartRules claim(SourceTopic.State topic, boolean isOnce, boolean acceptsLoss) {
        StartRules rules = start(topic, acceptsLoss);
        boolean isFirst = !commits.hasClaimed();
        if (!commits.exists()) {
            Schema schema = RecordColumns.schema();
            Map<String, String> first = new HashMap<>(spec.firstProperties());
            first.put(TableKeys.BROKERS, topic.brokers().text());
            commits.create(
                    schema, spec.partitioning().orElse(TimePartitioning.DAY).spec(schema), first);
        }
        Map<String, String> properties = new HashMap<>(spec.properties(isOnce));
        properties.put(
                TableKeys.BROKERS,
                SourceBrokers.of(commits.current()).followedBy(topic.brokers()).text());
        try {
            commits.claim(rules.resume(TableProgress.of(commits.current()), acceptsLoss), properties);
        } catch (CommitFailedException advanced) { // the former writer has committed during the checks
            commits.takeOver(properties);
            rules = start(topic, acceptsLoss);
            commits.claim(rules.resume(TableProgress.of(commits.current()), acceptsLoss), properties);
        }
        if (isFirst) {
            tools.user()
                    .accept("Writing '" + spec.topic() + "' into the table " + spec.name() + " in "
                            + commits.current().location() + '.');
        }
        return rules;
    }

    /**
     * Polls until it is time to commit. Returns true if the batch has reached the ends.
     *
     * @param ends those at the start, for which the first commit does not wait any longer. Null once they are reached
     */
    private boolean fill(RowBatch batch, @Nullable Map<Integer, Long> ends) {
        long deadlineNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(spec.upkeep().intervalMs());
        while (true) {
            if (ends != null
                    && batch.marks().entrySet().stream()
                            .allMatch(mark -> mark.getValue().next() >= ends.getOrDefault(mark.getKey(), 0L))) {
                return true;
            }
            if (isStopped() || batch.isFull() || System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            batch.add(tools.clients().consumer().poll(POLL_TIMEOUT));
        }
    }

    private void maintain(ParquetFiles parquet, long nowMs, boolean isLast) {
        if (!spec.upkeep().maintains() || (++intervals < INTERVALS_PER_ROUND && !isLast)) {
            return;
        }
        var maintenance = new TableMaintenance(
                commits, parquet, spec.upkeep().retentionMs(), spec.upkeep().keepSnapshotsMs());
        boolean hasMore = maintenance.tidy(nowMs);
        while (isLast && hasMore && !isStopped()) {
            hasMore = maintenance.tidy(nowMs);
        }
        if (rounds++ % ROUNDS_PER_SWEEP == 0 || isLast) {
            maintenance.sweep();
        }
        intervals = hasMore ? INTERVALS_PER_ROUND : 0;
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets(Map<Integer, TableProgress.Mark> marks) {
        return marks.entrySet().stream()
                .collect(Collectors.toMap(
                        mark -> new TopicPartition(spec.topic(), mark.getKey()),
                        mark -> TableGroup.offset(mark.getValue().next())));
    }
}
