package io.millrace.simulation.client;

import io.millrace.simulation.check.CommittedValues;
import io.millrace.simulation.check.LogChecker;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.check.TransactionChecker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.WorkloadTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;

/** {@link TransactionalJob}s, the {@code read_committed} consumers of their topic, and the checks of both. */
public final class TransactionalWorkload {
    private static final int FIRST_JOB_HOST = 400;
    private static final int FIRST_CONSUMER_HOST = 410;

    private final Cluster cluster;
    private final RecordChecker records;
    private final TransactionChecker transactions;
    private final LogChecker logs;
    private final List<TransactionalJob> jobs = new ArrayList<>();
    private final List<PartitionConsumer> consumers = new ArrayList<>();
    private final List<PartitionConsumer> rereaders = new ArrayList<>();

    /**
     * @param jobCount number of jobs; may be 0
     * @param plainRecords checker of the records outside of transactions, whose actions run when a transaction is committed
     */
    public TransactionalWorkload(Cluster cluster, int jobCount, RecordChecker plainRecords) {
        this.cluster = cluster;
        records = new RecordChecker(plainRecords.violations());
        transactions = new TransactionChecker(plainRecords.violations());
        logs = new LogChecker(
                cluster,
                WorkloadTopics.TRANSACTIONAL,
                WorkloadTopics.TRANSACTIONAL_PARTITIONS,
                records,
                transactions::onBatch);
        for (int i = 0; i < jobCount; i++) {
            jobs.add(new TransactionalJob(
                    cluster,
                    "job" + i,
                    FIRST_JOB_HOST + i,
                    cluster.timeline().oneIn(2),
                    transactions,
                    plainRecords.onTransactionCommit()::run));
        }
        for (int i = 0; jobCount > 0 && i < WorkloadTopics.TRANSACTIONAL_PARTITIONS; i++) {
            Client client = new Client(cluster, "committed" + i, FIRST_CONSUMER_HOST + i, WorkloadTopics.TRANSACTIONAL);
            CommittedValues values = new CommittedValues(records.violations(), transactions::onRead);
            consumers.add(new PartitionConsumer(client, i, records, values));
            Client other =
                    new Client(cluster, "recommitted" + i, FIRST_CONSUMER_HOST + i, WorkloadTopics.TRANSACTIONAL);
            rereaders.add(new PartitionConsumer(other, i, records, values));
        }
    }

    /** @param starter starts a consumer, now or later */
    public void start(Consumer<PartitionConsumer> starter) {
        jobs.forEach(TransactionalJob::start);
        consumers.forEach(starter);
    }

    /** Starts a consumer of each partition in this rack. */
    public void readIn(String rack) {
        for (int i = 0; i < WorkloadTopics.TRANSACTIONAL_PARTITIONS; i++) {
            String name = "committed" + i + " in " + rack;
            Client client = new Client(cluster, name, FIRST_CONSUMER_HOST + i, WorkloadTopics.TRANSACTIONAL);
            consumers.add(PartitionConsumer.inRack(rack, IsolationLevel.READ_COMMITTED, client, i, records));
            consumers.getLast().start();
        }
    }

    /** Starts a job that ends with its first commit. Returns a test of whether it has committed. */
    public BooleanSupplier commitOnce() {
        var hasCommitted = new AtomicBoolean();
        jobs.add(new TransactionalJob(cluster, "job" + jobs.size(), FIRST_JOB_HOST, true, transactions, () -> {
            hasCommitted.set(true);
            stop();
        }));
        jobs.getLast().startWithoutCrashes();
        return hasCommitted::get;
    }

    public void startRereading() {
        rereaders.forEach(PartitionConsumer::startRereading);
    }

    public RecordChecker records() {
        return records;
    }

    /** Checks the logs after an event. */
    public void checkLogs() {
        logs.check();
    }

    public void stop() {
        jobs.forEach(TransactionalJob::stop);
    }

    /** Describes the clients that are not done. */
    public List<String> unfinished() {
        return Stream.concat(
                        jobs.stream().filter(job -> !job.isDone()).map(job -> job + " has not ended"),
                        consumers.stream()
                                .filter(consumer -> consumer.offset()
                                        < records.committed(consumer.partition())
                                                .size())
                                .map(consumer -> consumer + " has not read all records"))
                .toList();
    }

    /** At the end of a run. */
    public void checkTransactions() {
        transactions.checkComplete();
    }
}
