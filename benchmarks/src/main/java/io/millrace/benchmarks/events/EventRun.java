package io.millrace.benchmarks.events;

import io.millrace.benchmarks.compare.ApplicationClients;
import io.millrace.benchmarks.compare.ApplicationLoad;
import io.millrace.benchmarks.compare.BrokerProgram;
import io.millrace.benchmarks.compare.LibrdkafkaClients;
import io.millrace.benchmarks.compare.LoadThreads;
import io.millrace.benchmarks.compare.LoadTopic;
import io.millrace.benchmarks.compare.MeasuredCluster;
import io.millrace.benchmarks.compare.ObservedClients;
import io.millrace.benchmarks.compare.Options;
import io.millrace.benchmarks.compare.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;

/** Takes one cluster through the events under a steady load. After a failed event it restores the cluster and continues. */
final class EventRun {
    private static final int PARTITIONS = 24;

    private static final Duration SLOW_FLUSH = Duration.ofSeconds(6);

    /** Producers should be back at their usual latency after this. */
    private static final Duration RECOVERY = Duration.ofSeconds(15);

    /** With the defaults, a run would mostly wait for these timers. */
    private static final String SHORT_INTERVALS = """
            leader.imbalance.check.interval.seconds=5
            log.cleaner.backoff.ms=2000
            log.retention.check.interval.ms=2000
            remote.log.manager.task.interval.ms=2000
            """;

    private final BrokerProgram program;
    private final EventOptions options;
    private final List<Event> events;
    private final Timeline timeline;
    private final RecordTimes times = new RecordTimes();
    private final Map<Event, Window> windows = new EnumMap<>(Event.class);
    private final Set<Event> failed = new HashSet<>();
    private final List<String> failures = new ArrayList<>();

    /** Becomes a {@link Phase} at the end, when all its records have arrived. */
    private record Window(long startNanos, long endNanos, double eventSeconds, double idlePercent) {}

    EventRun(BrokerProgram program, EventOptions options) {
        this.program = program;
        this.options = options;
        this.timeline = new Timeline(program.name());
        this.events = options.events().stream()
                .filter(event -> event != Event.UPLOADS || program.supportsTieredStorage())
                .toList();
    }

    /** @param kept the directory for logs and latencies */
    RunResult run(Optional<Path> kept) throws IOException {
        Path store = Files.createTempDirectory(Options.path("data"), "store");
        Duration waitMax = Duration.ofMinutes(2).plusSeconds(options.megabytes() / 5);
        try (var cluster = new MeasuredCluster(configured(store), Options.number("port"), ClusterAdmin.BROKERS);
                var sampler = new LoadThreads()) {
            sampler.start(() -> timeline.sampleCpu(sampler));
            attempt("The run", () -> {
                var disks = new SlowDisks(cluster.processes().directory());
                if (events.contains(Event.SLOW_DISK)) {
                    disks.compile();
                    cluster.prefixCommands(disks::commandPrefix);
                }
                timeline.note("Starting the cluster");
                cluster.start();
                try (var admin = new ClusterAdmin(cluster, timeline, waitMax)) {
                    runLoad(cluster, admin);
                }
            });
            kept.ifPresent(directory -> attempt("Writing " + directory, () -> keep(directory, cluster.processes())));
        }
        Utils.delete(store.toFile());
        Map<Event, Phase> phases = new EnumMap<>(Event.class);
        windows.forEach((event, window) -> phases.put(
                event,
                new Phase(
                        window.startNanos,
                        window.eventSeconds,
                        window.idlePercent,
                        times.dueBetween(window.startNanos, window.endNanos))));
        return new RunResult(program.name(), phases, failed, failures, times.acknowledgedCount(), times.unreadCount());
    }

    private BrokerProgram configured(Path store) {
        BrokerProgram common =
                program.withTls().with(SHORT_INTERVALS + (program.isKafka() ? "" : "console.listen=off\n"));
        if (!events.contains(Event.UPLOADS)) {
            return common;
        }
        return program.isKafka()
                ? common.withKafkaStore(store, ClusterAdmin.BROKERS)
                : common.with("remote.storage.url=" + store.toUri() + "\n");
    }

    private void runLoad(MeasuredCluster cluster, ClusterAdmin admin) throws Exception {
        LoadTopic live = cluster.createTopic(PARTITIONS, Map.of());
        var brokers = new BrokerChanges(cluster.processes(), admin, timeline, live);
        Map<Event, LoadThreads.Task> actions = new EnumMap<>(Event.class);
        for (Event event : events) {
            attempt(event, () -> actions.put(event, prepare(event, cluster, brokers)));
        }
        if (!program.isKafka()) {
            admin.set(ConfigResource.Type.BROKER, "", Map.of("auto.balance.enable", "true"));
        }
        var load = new ApplicationLoad(
                "Live",
                PARTITIONS,
                new ApplicationLoad.Records(1_000, true, 0),
                options.recordsPerSecond(),
                1,
                Map.of());
        try (ObservedClients clients = options.usesLibrdkafka()
                ? new LibrdkafkaClients(load, live, cluster.tlsClient())
                : new ApplicationClients(load, live, cluster.tlsClient())) {
            clients.observe(times::acknowledged, times::delivered);
            clients.start(cluster.processes());
            System.gc(); // otherwise the clients would pause later, for the garbage of the preparation
            timeline.note("Warming up");
            Thread.sleep(options.warmUp());
            admin.await(
                    "the quorum has three voters",
                    () -> admin.client()
                                    .describeMetadataQuorum()
                                    .quorumInfo()
                                    .get()
                                    .voters()
                                    .size()
                            == ClusterAdmin.BROKERS);
            brokers.restore();
            for (var action : actions.entrySet()) {
                Event event = action.getKey();
                boolean canRun = clients.isRunning() && !failed.contains(event.cause());
                if (canRun && !attempt(event, () -> measure(event, action.getValue(), brokers))) {
                    brokers.restore();
                }
            }
            clients.finishSending(cluster.processes());
            if (clients.isRunning()) { // otherwise closing throws the failure
                admin.await("every acknowledged record was read", () -> times.unreadCount() == 0);
            }
        }
    }

    /** Does the work that is no part of the event. The returned task causes the event, and ends when it is confirmed. */
    private LoadThreads.Task prepare(Event event, MeasuredCluster cluster, BrokerChanges brokers) throws Exception {
        Callable<StoredTopic> newTopic = () -> new StoredTopic(cluster, brokers.admin(), options.megabytes());
        var disks = new SlowDisks(cluster.processes().directory());
        return switch (event) {
            case QUIET -> () -> Thread.sleep(options.period().multipliedBy(2));
            case OLD_RECORDS -> newTopic.call()::read;
            case COMPACTION -> newTopic.call()::compact;
            case UPLOADS -> newTopic.call()::upload;
            case SLOW_DISK ->
                () -> {
                    disks.delay((brokers.admin().controller() + 1) % ClusterAdmin.BROKERS, SLOW_FLUSH);
                    Thread.sleep(RECOVERY);
                };
            case DISK_STAYS_SLOW -> () -> Thread.sleep(options.period());
            case DISK_RECOVERS ->
                () -> {
                    for (int broker = 0; broker < ClusterAdmin.BROKERS; broker++) {
                        disks.delay(broker, Duration.ZERO);
                    }
                    brokers.restore();
                };
            case ROLLING_RESTART -> brokers::restartInTurn;
            case KILLED_LEADER -> brokers::killLeader;
            case KILLED_CONTROLLER -> brokers::killController;
            case LEADER_RETURNS, CONTROLLER_RETURNS -> brokers::restore;
            case FOURTH_BROKER -> {
                if (!events.contains(Event.OLD_RECORDS)) {
                    newTopic.call(); // records to move
                }
                List<String> command = cluster.prepare(BrokerChanges.FOURTH);
                yield () -> brokers.addFourth(command, program.isKafka());
            }
        };
    }

    private void measure(Event event, LoadThreads.Task action, BrokerChanges brokers) throws Exception {
        if (event != Event.QUIET && event.cause() == event) {
            Thread.sleep(options.rest());
        }
        timeline.note(event.label + ": start");
        CpuTicks ticks = CpuTicks.read();
        long start = System.nanoTime();
        action.run();
        long complete = System.nanoTime();
        brokers.admin()
                .await(
                        "each partition delivers new records",
                        () -> times.partitionsDeliveringSince(complete) == PARTITIONS);
        // Whole seconds give each point of the chart the same number of records.
        long seconds = Math.ceilDiv(Math.max(options.period().toNanos(), System.nanoTime() - start), 1_000_000_000);
        long end = start + Duration.ofSeconds(seconds).toNanos();
        Thread.sleep(Duration.ofNanos(end - System.nanoTime()));
        int killed = event == Event.KILLED_LEADER || event == Event.KILLED_CONTROLLER ? 1 : 0;
        if (brokers.stopped().size() > killed) {
            throw new IOException("A broker has ended by itself. Not running: " + brokers.stopped());
        }
        windows.put(
                event,
                new Window(start, end, (complete - start) / 1e9, CpuTicks.read().idlePercentSince(ticks)));
        timeline.note(event.label + ": end");
    }

    private boolean attempt(Event event, LoadThreads.Task task) {
        if (!attempt(event.label, task)) {
            failed.add(event);
        }
        return !failed.contains(event);
    }

    /** Returns false after a failure, which becomes part of the result. */
    private boolean attempt(String what, LoadThreads.Task task) {
        try {
            task.run();
            return true;
        } catch (Exception e) {
            failures.add(
                    what + " has failed: " + e.toString().lines().findFirst().orElseThrow());
            timeline.note(failures.getLast());
            System.err.print(Utils.stackTrace(e));
            return false;
        }
    }

    private void keep(Path directory, ServerProcesses processes) throws IOException {
        timeline.write(Files.createDirectories(directory), times);
        for (Path log : processes.outputs()) {
            Files.copy(log, directory.resolve(log.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
