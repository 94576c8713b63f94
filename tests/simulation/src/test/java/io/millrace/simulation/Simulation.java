package io.millrace.simulation;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.keys.BrokerMoveKeys;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.controller.ImageBalance;
import io.millrace.metadata.load.ClusterLoad;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.SimulationPlan.Extra;
import io.millrace.simulation.check.Invariant;
import io.millrace.simulation.check.LogChecker;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.check.ReplicaChecker;
import io.millrace.simulation.check.Violation;
import io.millrace.simulation.check.Violations;
import io.millrace.simulation.client.Client;
import io.millrace.simulation.client.GroupWorkload;
import io.millrace.simulation.client.PartitionConsumer;
import io.millrace.simulation.client.PartitionProducer;
import io.millrace.simulation.client.RecordDeleter;
import io.millrace.simulation.client.ShareWorkload;
import io.millrace.simulation.client.TransactionalWorkload;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.BrokerComponents;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.PlantedBug;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.files.FileCase;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.simulation.runtime.Trace;
import io.millrace.simulation.runtime.TraceAppender;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/**
 * One run of a simulated cluster: starts it, runs clients while faults are injected, repairs the faults, and waits until the cluster has
 * recovered. All invariants are checked after each event.
 */
final class Simulation {
    private static final int FIRST_CLIENT_HOST = 100;
    private static final int FIRST_DELETER_HOST = 300;
    private static final long RECOVERY_TIMEOUT_NANOS = 60 * Timeline.SECONDS;
    private static final long POLL_NANOS = 100 * Timeline.MILLIS;

    /** The internal topics are compacted as soon as a few records were replaced. */
    private static final Map<String, String> COMPACTED = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.CLEANUP_POLICY_COMPACT,
            TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG,
            "0.01");

    private final Timeline timeline;
    private final Trace trace;
    private final SimulationPlan plan;
    private final Violations violations;
    private final RecordChecker records;
    private final Cluster cluster;
    private final LogChecker logs;
    private final TransactionalWorkload transactions;
    private final GroupWorkload group;
    private final ReplicaChecker replicas;
    private final Optional<FileCase> fileCase;
    private final Optional<RetentionWorkload> retention;
    private final Optional<TieredWorkload> tiered;
    private final Optional<TransportWorkload> transport;
    private final Optional<ShareWorkload> shares;
    private final Optional<RackReaderWorkload> rackReaders;
    private final List<PartitionProducer> producers = new ArrayList<>();
    private final List<PartitionConsumer> consumers = new ArrayList<>();

    /** @param traced whether to record a trace, which slows the run down */
    Simulation(long seed, PlantedBug bug, boolean traced) {
        this(seed, bug, Optional.empty(), traced);
    }

    /** Creates a run whose only fault is that of a generated case. */
    Simulation(long seed, FileCase fileCase, boolean traced) {
        this(seed, PlantedBug.NONE, Optional.of(fileCase), traced);
    }

    private Simulation(long seed, PlantedBug bug, Optional<FileCase> fileCase, boolean traced) {
        this.fileCase = fileCase;
        timeline = new Timeline(seed);
        trace = new Trace(timeline, traced);
        TraceAppender.install(trace, timeline);
        plan = fileCase.isPresent()
                ? SimulationPlan.of(fileCase.get(), timeline.random())
                : SimulationPlan.random(timeline.random(), SimulationPlan.extrasOf(seed, bug));
        trace.add("%s", plan);
        violations = new Violations(trace);
        records = new RecordChecker(violations);
        cluster = new Cluster(
                timeline,
                trace,
                plan.brokers(),
                bug,
                plan.has(Extra.TIERED_STORAGE),
                plan.has(Extra.SHARE_GROUP),
                plan.segmentBytes());
        transport = plan.has(Extra.BUCKET_TRANSPORT) ? Optional.of(new TransportWorkload(cluster)) : Optional.empty();
        rackReaders =
                plan.has(Extra.RACK_READERS) ? Optional.of(new RackReaderWorkload(cluster, records)) : Optional.empty();
        logs = new LogChecker(
                cluster, WorkloadTopics.PLAIN, plan.partitions(), records, (broker, batches, position) -> {});
        RecordChecker retained = new RecordChecker(violations);
        retention =
                plan.has(Extra.RETENTION) ? Optional.of(new RetentionWorkload(cluster, retained)) : Optional.empty();
        replicas =
                new ReplicaChecker(cluster, Map.of(WorkloadTopics.PLAIN, records, WorkloadTopics.RETAINED, retained));
        group = new GroupWorkload(cluster, plan.partitions(), violations);
        transactions = new TransactionalWorkload(cluster, plan.jobs(), records);
        shares = plan.has(Extra.SHARE_GROUP) ? Optional.of(new ShareWorkload(cluster, violations)) : Optional.empty();
        tiered = cluster.bucket()
                .map(_ -> new TieredWorkload(cluster, plan.partitions(), records, transactions.records()));
    }

    void runAndPrintTrace() {
        try {
            run();
        } finally {
            System.out.println(trace.text());
        }
    }

    /** Runs the simulation, and returns the reason if it fails. */
    Optional<Throwable> failure() {
        try {
            run();
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            return Optional.of(e);
        }
    }

    int eventCount() {
        return timeline.eventCount();
    }

    boolean hasReplicatedThroughBucket() {
        return transport.filter(TransportWorkload::wasUsed).isPresent();
    }

    /** See {@link Timeline#fingerprint}. */
    long fingerprint() {
        return timeline.fingerprint();
    }

    /** Throws a {@link Violation} if an invariant is violated. */
    void run() {
        cluster.start();
        await("all brokers are active", this::allBrokersAreActive);
        configureRepair();
        createTopics();
        startClients();
        rackReaders.ifPresent(workload -> workload.start(transactions));
        shares.ifPresent(this::startShareGroup);
        retention.ifPresent(RetentionWorkload::start);
        tiered.ifPresent(TieredWorkload::startRestorePoints);
        fileCase.ifPresentOrElse(
                chosen -> new FileCaseScript(this, cluster, replicas, chosen).run(), this::injectRandomFaults);
        cluster.deadLetters().repair();
        retention.ifPresent(RetentionWorkload::stop);
        tiered.ifPresent(TieredWorkload::repairAndStop);
        transport.ifPresent(TransportWorkload::repair);
        producers.forEach(PartitionProducer::stop);
        transactions.stop();
        shares.ifPresent(ShareWorkload::stop);
        await("all replicas are in sync, and all records are written and read", this::hasRecovered);
        await("the cluster is balanced", () -> hasRecovered() && isBalanced());
        retention.ifPresent(workload -> await("retention has deleted the old segments", workload::isSettled));
        transport.ifPresent(workload -> await("the objects of the transport are deleted", workload::isEmpty));
        producers.forEach(PartitionProducer::checkRecords);
        transactions.checkTransactions();
        shares.ifPresent(ShareWorkload::checkComplete);
        violations.check();
        rackReaders.ifPresent(this::checkDelivery);
        tiered.ifPresent(this::finish);
    }

    private void checkDelivery(RackReaderWorkload workload) {
        workload.checkDelivery(this, transactions);
        shares.ifPresent(queue -> workload.checkDelivery(this, queue));
        workload.checkDelivery(this, consumers.getFirst());
    }

    private void injectRandomFaults() {
        FaultInjector faults = new FaultInjector(cluster, records, plan);
        DamageInjector damage = new DamageInjector(cluster, replicas);
        FileFaultInjector files = new FileFaultInjector(cluster, replicas);
        tiered.ifPresent(TieredWorkload::changeStoreFaults);
        transport.ifPresent(TransportWorkload::changeFaults);
        timeline.after(Timeline.SECONDS, faults::start);
        if (plan.has(Extra.DAMAGED_BATCHES)) {
            timeline.after(Timeline.SECONDS, damage::start);
        }
        if (plan.has(Extra.FILE_FAULTS)) {
            timeline.after(Timeline.SECONDS, files::start);
            startRereading();
        } else {
            // That topic commits records with one copy, which a faulty file would lose.
            tiered.ifPresent(TieredWorkload::startUncleanElections);
        }
        runFor(plan.faultsNanos());
        faults.repairAll();
        damage.stop();
        files.stop();
    }

    /** Adds consumers that read all partitions from their start, again and again. */
    void startRereading() {
        for (int partition = 0; partition < plan.partitions(); partition++) {
            new PartitionConsumer(client("rereader" + partition), partition, records).startRereading();
        }
        transactions.startRereading();
    }

    void runFor(long nanos) {
        runUntil(() -> false, nanos);
    }

    void runUntil(BooleanSupplier condition, long nanosMax) {
        long end = timeline.nowNanos() + nanosMax;
        while (timeline.nowNanos() < end && !condition.getAsBoolean()) {
            step();
        }
    }

    private void finish(TieredWorkload workload) {
        await("unused objects are deleted", () -> hasRecovered() && workload.isSettled());
        workload.finish();
        // Turning tiered storage off deletes the old records.
        records.onDeletionOfAllRequested();
        transactions.records().onDeletionOfAllRequested();
        violations.check();
        await("the object store is empty without tiered topics", workload::isBucketEmpty);
    }

    private void step() {
        timeline.step();
        logs.check();
        transactions.checkLogs();
        shares.ifPresent(ShareWorkload::checkLogs);
        retention.ifPresent(RetentionWorkload::check);
        tiered.ifPresent(TieredWorkload::check);
        violations.check();
    }

    void await(String description, BooleanSupplier condition) {
        long deadline = timeline.nowNanos() + RECOVERY_TIMEOUT_NANOS;
        long nextPoll = 0;
        while (timeline.nowNanos() < nextPoll || !condition.getAsBoolean()) {
            nextPoll = timeline.nowNanos() < nextPoll ? nextPoll : timeline.nowNanos() + POLL_NANOS;
            if (timeline.nowNanos() > deadline) {
                violations.add(
                        Invariant.CLUSTER_RECOVERS,
                        "not within a minute: %s. Current state: %s",
                        description,
                        describeProblems());
                violations.check();
            }
            step();
        }
    }

    private String describeProblems() {
        List<String> problems = new ArrayList<>();
        ClusterImage image = cluster.quorum().latest();
        image.brokers().values().stream()
                .filter(broker -> !broker.active())
                .forEach(broker -> problems.add("broker " + broker.id() + " is " + broker.state()));
        image.topics()
                .values()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> !isInSync(topic, partition))
                        .forEach(partition -> problems.add(topic.name() + " has " + partition)));
        producers.stream()
                .filter(producer -> !producer.isDone())
                .forEach(producer -> problems.add(producer + " has not finished"));
        consumers.stream()
                .filter(consumer -> !hasReadAll(consumer))
                .forEach(consumer -> problems.add(consumer + " has not read all records"));
        problems.addAll(transactions.unfinished());
        shares.map(ShareWorkload::unfinished).ifPresent(problems::addAll);
        problems.addAll(replicas.differences());
        group.unassignedPartitions().forEach(partition -> problems.add("partition " + partition + " has no owner"));
        cluster.hosts().forEach(host -> problems.add("broker " + host.id() + " has " + describeLogs(host)));
        return String.join("; ", problems);
    }

    private List<String> describeLogs(SimulatedHost host) {
        Broker broker = host.broker();
        return broker == null
                ? List.of()
                : IntStream.range(0, plan.partitions())
                        .mapToObj(index -> broker.replicas().partition(WorkloadTopics.PLAIN, index))
                        .filter(Objects::nonNull)
                        .map(Simulation::describeLog)
                        .toList();
    }

    private static String describeLog(Partition partition) {
        PartitionLog log = partition.logIfOpen();
        return "%d: %s, high watermark %d, leader epoch %d"
                .formatted(
                        partition.id().partition(),
                        log == null
                                ? "closed"
                                : "end " + log.end().offset() + ", durable "
                                        + log.durableEnd().offset(),
                        partition.highWatermark().offset(),
                        partition.leaderEpoch());
    }

    private boolean allBrokersAreActive() {
        ClusterImage image = cluster.quorum().latest();
        return image.brokers().size() == plan.brokers()
                && image.brokers().values().stream()
                        .allMatch(broker -> broker.active()
                                != cluster.hosts().get(broker.id()).isLostForGood());
    }

    /** The delay is often shorter than an outage, so that brokers return during and after the repair of their replicas. */
    private void configureRepair() {
        Map<String, String> values = Map.of(
                BrokerMoveKeys.REPAIR_DELAY_MS,
                Integer.toString(timeline.random().nextInt(4) * 1_000));
        cluster.quorum()
                .append(new ChangeConfigs(List.of(new ConfigChange(ElectionSettings.ALL_BROKERS, values, List.of()))));
    }

    private void createTopics() {
        Map<String, String> configs = tiered.isPresent() ? TieredWorkload.CONFIGS : Map.of();
        createTopic(WorkloadTopics.PLAIN, plan.partitions(), configs);
        createTopic(WorkloadTopics.TRANSACTIONAL, WorkloadTopics.TRANSACTIONAL_PARTITIONS, configs);
        retention.ifPresent(_ -> createTopic(WorkloadTopics.RETAINED, 1, RetentionWorkload.CONFIGS));
        createTopic(Topic.TRANSACTION_STATE_TOPIC_NAME, BrokerComponents.COORDINATOR_PARTITIONS, COMPACTED);
        createTopic(Topic.GROUP_METADATA_TOPIC_NAME, BrokerComponents.COORDINATOR_PARTITIONS, COMPACTED);
    }

    private void createTopic(String name, int partitions, Map<String, String> configs) {
        List<List<Integer>> assignment = IntStream.range(0, partitions)
                .mapToObj(index -> IntStream.range(0, plan.replicas(name))
                        .mapToObj(replica -> (index + replica) % plan.brokers())
                        .toList())
                .toList();
        boolean allowsUncleanElection = cluster.bug() == PlantedBug.ELECTS_OUT_OF_SYNC_REPLICAS;
        Map<String, String> all = new TreeMap<>(configs);
        if (transport.isPresent() && !Topic.isInternal(name)) {
            all.put(TopicConfigs.REPLICATION_TRANSPORT, TopicConfigs.BUCKET);
        }
        all.put(TopicConfig.RETENTION_MS_CONFIG, "-1");
        all.put(TopicConfigs.DURABILITY, plan.isDurableOnDisk() ? "disk" : "memory");
        all.put(
                TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                Integer.toString(Math.min(plan.replicas(name), SimulationPlan.MIN_IN_SYNC_REPLICAS)));
        all.put(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, Boolean.toString(allowsUncleanElection));
        cluster.quorum().append(new CreateTopic(name, WorkloadTopics.topicId(name), assignment, all));
    }

    private void startShareGroup(ShareWorkload workload) {
        createTopic(Topic.SHARE_GROUP_STATE_TOPIC_NAME, BrokerComponents.COORDINATOR_PARTITIONS, COMPACTED);
        createTopic(
                WorkloadTopics.DEAD_LETTERS, 1, Map.of(TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG, "true"));
        createTopic(WorkloadTopics.JOBS, ShareWorkload.PARTITIONS, Map.of());
        workload.start(plan.faultsNanos(), plan.has(Extra.WAITING_RECORDS));
        if (plan.has(Extra.REDRIVES)) {
            workload.startRedrives();
        }
    }

    private void startClients() {
        for (int partition = 0; partition < plan.partitions(); partition++) {
            for (boolean idempotent : new boolean[] {true, false}) {
                String name = (idempotent ? "idempotent" : "plain") + partition;
                PartitionProducer.Settings settings = new PartitionProducer.Settings(
                        idempotent, 1 + timeline.random().nextInt(4), plan.pauseNanos());
                producers.add(new PartitionProducer(client(name), partition, settings, records));
            }
            consumers.add(new PartitionConsumer(client("reader" + partition), partition, records));
        }
        producers.forEach(PartitionProducer::start);
        consumers.forEach(this::start);
        for (PartitionConsumer consumer : consumers) {
            int partition = consumer.partition();
            Client client =
                    new Client(cluster, "deleter" + partition, FIRST_DELETER_HOST + partition, WorkloadTopics.PLAIN);
            new RecordDeleter(client, consumer, records, plan.deletedShare()).start();
        }
        transactions.start(this::start);
        group.start();
    }

    /** With tiered storage a consumer starts late, so that it needs evicted records. */
    private void start(PartitionConsumer consumer) {
        if (tiered.isPresent()) {
            timeline.after(timeline.between(0, plan.faultsNanos()), consumer::start);
        } else {
            consumer.start();
        }
    }

    private Client client(String name) {
        int host = FIRST_CLIENT_HOST + producers.size() + consumers.size();
        return new Client(cluster, name, host, WorkloadTopics.PLAIN);
    }

    private boolean hasRecovered() {
        return allBrokersAreActive()
                && producers.stream().allMatch(PartitionProducer::isDone)
                && transactions.unfinished().isEmpty()
                && shares.stream().allMatch(workload -> workload.unfinished().isEmpty())
                && group.unassignedPartitions().isEmpty()
                && cluster.quorum().latest().topics().values().stream()
                        .allMatch(
                                topic -> topic.partitions().stream().allMatch(partition -> isInSync(topic, partition)))
                && consumers.stream().allMatch(this::hasReadAll)
                && replicas.differences().isEmpty();
    }

    /** Sizes are left out: they only cause moves that keep the counts even. */
    private boolean isBalanced() {
        return ImageBalance.plan(cluster.quorum().latest(), new ClusterLoad(List.of()), true)
                .moves()
                .isEmpty();
    }

    private boolean hasReadAll(PartitionConsumer consumer) {
        return consumer.offset() == records.committed(consumer.partition()).size();
    }

    private boolean isInSync(TopicImage topic, PartitionImage partition) {
        return partition.hasLeader()
                && !partition.isReassigning()
                && (partition.replicas().size() == plan.replicas(topic.name())
                        || topic.name().equals(WorkloadTopics.UNCLEAN))
                && partition.inSync().containsAll(partition.replicas());
    }
}
