package io.millrace.simulation.client;

import io.millrace.simulation.check.JobTransaction;
import io.millrace.simulation.check.JobTransaction.Outcome;
import io.millrace.simulation.check.TransactionChecker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.simulation.runtime.Trace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An exactly-once job: it writes one record for each numbered input, and commits its position in the same transaction. From time to time a
 * new run takes over, after the previous one has crashed or while it still works.
 */
final class TransactionalJob {
    private final Cluster cluster;
    private final String name;
    private final int host;
    private final boolean addsPartitionsImplicitly;
    private final TransactionChecker checker;
    private final Runnable onCommit;
    private final List<Run> runs = new ArrayList<>();
    private boolean stopping;
    private boolean replacesRuns = true;

    /**
     * @param host id of a host without a broker, for all runs
     * @param addsPartitionsImplicitly see {@link ExactlyOnceProducer}
     * @param onCommit called whenever the job learns that a transaction is committed
     */
    TransactionalJob(
            Cluster cluster,
            String name,
            int host,
            boolean addsPartitionsImplicitly,
            TransactionChecker checker,
            Runnable onCommit) {
        this.cluster = cluster;
        this.name = name;
        this.host = host;
        this.addsPartitionsImplicitly = addsPartitionsImplicitly;
        this.checker = checker;
        this.onCommit = onCommit;
    }

    /** Lets each run go on until it fails. Otherwise, with slow commits through a bucket, a minute can pass without one. */
    void startWithoutCrashes() {
        replacesRuns = false;
        start();
    }

    void start() {
        if (stopping) {
            return;
        }
        Run run = new Run(runs.size());
        runs.add(run);
        run.start();
        Timeline timeline = cluster.timeline();
        timeline.after(timeline.mostlyBetween(500 * Timeline.MILLIS, 4 * Timeline.SECONDS), () -> replace(run));
    }

    private void replace(Run run) {
        if (replacesRuns && !stopping && run.equals(runs.getLast())) {
            if (cluster.timeline().oneIn(2)) {
                run.trace("crashes");
                run.stop(); // otherwise it continues until it is fenced
            }
            start();
        }
    }

    /** Starts no new transaction. */
    void stop() {
        stopping = true;
    }

    boolean isDone() {
        return runs.stream().allMatch(run -> run.ended);
    }

    @Override
    public String toString() {
        return name + " (run " + runs.size() + ")";
    }

    /** One run of the job's program. */
    private final class Run {
        private final Client client;
        private final ExactlyOnceProducer producer;
        private long nextInput;
        private boolean ended;

        Run(int number) {
            client = new Client(cluster, name + "." + number, host, WorkloadTopics.TRANSACTIONAL);
            producer = new ExactlyOnceProducer(client, name, addsPartitionsImplicitly, error -> onFatalError());
        }

        void start() {
            producer.init(() -> {
                checker.onProducerInitialized(name, producer.identity());
                trace("starts as %s", producer.identity());
                producer.fetchOffset(offset -> {
                    checker.onResumed(name, producer.identity(), offset);
                    nextInput = offset;
                    continueLater();
                });
            });
        }

        void stop() {
            producer.stop();
            ended = true;
        }

        private void trace(String format, Object... values) {
            if (cluster.trace().isEnabled()) {
                cluster.trace().add("%s %s", client.name(), Trace.format(format, List.of(values)));
            }
        }

        private void onFatalError() {
            ended = true;
            if (equals(runs.getLast())) {
                client.process().after(100 * Timeline.MILLIS, TransactionalJob.this::start);
            }
        }

        private void continueLater() {
            Timeline timeline = client.process().timeline();
            client.process()
                    .after(timeline.mostlyBetween(20 * Timeline.MILLIS, 200 * Timeline.MILLIS), this::beginTransaction);
        }

        private void beginTransaction() {
            if (stopping) {
                stop();
            }
            if (ended) {
                return;
            }
            Timeline timeline = client.process().timeline();
            JobTransaction transaction = checker.begin(
                    name, nextInput, nextInput + 1 + timeline.random().nextInt(4));
            Map<Integer, List<String>> outputs = new HashMap<>();
            for (long input : transaction.inputs()) {
                int partition = timeline.random().nextInt(WorkloadTopics.TRANSACTIONAL_PARTITIONS);
                outputs.computeIfAbsent(partition, _ -> new ArrayList<>()).add(transaction.output(input));
            }
            trace("begins %s as %s with %s", transaction, producer.identity(), outputs);
            producer.addPartitions(outputs.keySet(), () -> write(transaction, outputs));
        }

        /** Writes to all partitions at once, then commits the position. */
        private void write(JobTransaction transaction, Map<Integer, List<String>> outputs) {
            Set<Integer> remaining = new HashSet<>(outputs.keySet());
            outputs.forEach((partition, values) -> producer.write(partition, values, () -> {
                remaining.remove(partition);
                if (remaining.isEmpty()) {
                    producer.commitOffset(transaction.endInput(), () -> endTransaction(transaction));
                }
            }));
        }

        private void endTransaction(JobTransaction transaction) {
            boolean commit = !client.process().timeline().oneIn(4);
            if (commit && transaction.outcome() == Outcome.OPEN) {
                transaction.setOutcome(Outcome.UNKNOWN);
            }
            producer.endTransaction(commit, () -> {
                checker.onEnded(transaction, commit ? Outcome.COMMITTED : Outcome.ABORTED);
                trace("has ended %s", transaction);
                if (commit) {
                    nextInput = transaction.endInput();
                    onCommit.run();
                }
                continueLater();
            });
        }
    }
}
