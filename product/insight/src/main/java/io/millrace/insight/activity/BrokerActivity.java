package io.millrace.insight.activity;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.ActivityRows.ClientRow;
import io.millrace.api.report.ActivityRows.DiskRow;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.api.report.DeletedTopicRow;
import io.millrace.api.report.StoreRow;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.broker.usage.UsageTable;
import io.millrace.insight.lag.CoordinatedGroups;
import io.millrace.insight.tiering.BrokerTiering;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.controller.AutomationSettings;
import io.millrace.metadata.load.LoadReport;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the rows of this broker, without regard to ACLs. A thread of its own samples counters and free space, from which
 * rates follow. Safe for any thread; methods may wait for a disk.
 */
public final class BrokerActivity implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerActivity.class);
    private static final long TICK_SECONDS = 5;
    private static final int TICKS_PER_MARK = 6;
    private static final Traffic NO_TRAFFIC = new Traffic(0, 0, 0);

    private record Traffic(long bytesIn, long recordsIn, long bytesOut) {}

    /** Supplies the rows about the broker's process, and its configuration. */
    public record ProcessRows(
            Supplier<BrokerRow> state,
            Function<ClusterImage, AutomationSettings> automation,
            Supplier<List<MemoryRow>> memory,
            DeletedTopicRetention deletedTopics,
            Function<ClusterImage, LoadReport> load,
            BrokerTiering tiering) {}

    private record Mark(double seconds, Map<Uuid, Traffic> topics) {}

    private final MetadataLog metadata;
    private final LogStore logs;
    private final Replicas replicas;
    private final BrokerTraffic counters;
    private final UsageTable usage;
    private final CoordinatedGroups groups;
    private final ProcessRows process;
    private final ChangeHistory history;
    private final MoveChanges moves;
    private final Map<Path, DiskTrend> trends = new HashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Supplier<List<DependencyRow>> dependencies = List::of;
    private volatile Mark older = new Mark(nowSeconds(), Map.of());
    private Mark newer = older;

    /** @param directories the log directories; the first one gets the history of changes */
    public BrokerActivity(
            MetadataLog metadata,
            LogStore logs,
            Replicas replicas,
            BrokerTraffic counters,
            CoordinatedGroups groups,
            List<Path> directories,
            ProcessRows process) {
        this.metadata = metadata;
        this.logs = logs;
        this.replicas = replicas;
        this.counters = counters;
        this.usage = counters.clients();
        this.groups = groups;
        this.process = process;
        this.history = new ChangeHistory(directories.getFirst());
        this.moves = new MoveChanges(history::add);
        directories.forEach(directory -> trends.put(directory.toAbsolutePath().normalize(), new DiskTrend()));
    }

    public void start() {
        history.add(ObservedChanges.row("broker", Integer.toString(brokerId()), "started"));
        metadata.subscribe(new ObservedChanges(brokerId(), history, moves));
        Thread.ofPlatform().daemon().name("activity").start(this::sampleUntilClosed);
    }

    private void sampleUntilClosed() {
        try {
            counters.sample();
            sampleDisks();
            for (long tick = 1; !closed.await(TICK_SECONDS, TimeUnit.SECONDS); tick++) {
                counters.sample();
                if (tick % TICKS_PER_MARK == 0) {
                    mark();
                    sampleDisks();
                }
                moves.flush(System.currentTimeMillis());
                history.write();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void mark() {
        Map<Uuid, Traffic> topics = new HashMap<>();
        for (TopicImage topic : image().topics().values()) {
            Traffic traffic = traffic(topic);
            if (traffic.bytesIn() + traffic.bytesOut() > 0) {
                topics.put(topic.id(), traffic);
            }
        }
        usage.mark(topic -> image().topicNames().containsKey(topic), System.currentTimeMillis());
        older = newer;
        newer = new Mark(nowSeconds(), topics);
    }

    private void sampleDisks() {
        trends.forEach((directory, trend) -> {
            try {
                trend.add(nowSeconds(), Files.getFileStore(directory).getUsableSpace());
            } catch (IOException e) {
                LOG.debug("Cannot read the free space of {}", directory, e);
            }
        });
    }

    private Traffic traffic(TopicImage topic) {
        long bytesIn = 0;
        long recordsIn = 0;
        long bytesOut = 0;
        for (int index = 0; index < topic.partitions().size(); index++) {
            Partition partition = replicas.partition(topic.name(), index);
            if (partition != null) {
                bytesIn += partition.traffic().receivedBytes();
                recordsIn += partition.traffic().receivedRecords();
                bytesOut += partition.traffic().sentBytes();
            }
        }
        return new Traffic(bytesIn, recordsIn, bytesOut);
    }

    private static double nowSeconds() {
        return System.nanoTime() / 1e9;
    }

    /** The increase is negative after a partition has moved away with its counters. */
    private static double rate(long increase, Mark since) {
        return Math.max(0, increase) / Math.max(1, nowSeconds() - since.seconds());
    }

    int brokerId() {
        return replicas.brokerId();
    }

    ClusterImage image() {
        return metadata.image();
    }

    public List<MemoryRow> memory() {
        return process.memory().get();
    }

    public void reportDependencies(Supplier<List<DependencyRow>> rows) {
        dependencies = rows;
    }

    public List<DependencyRow> dependencies() {
        return dependencies.get();
    }

    public BrokerTiering tiering() {
        return process.tiering();
    }

    public BrokerDamage damage() {
        return new BrokerDamage(logs, replicas);
    }

    /** Time for which a deleted topic can be restored; 0 if it cannot. */
    public long deletedTopicRetentionMs() {
        return process.deletedTopics().ms(image());
    }

    public ChangeHistory history() {
        return history;
    }

    /**
     * Returns the rows for a query, the most important ones first.
     *
     * @param onIncomplete runs before this method returns if some rows cannot be read
     */
    Stream<? extends Record> rows(ActivityQuery query, Runnable onIncomplete) throws IOException {
        Predicate<String> selected =
                name -> query.argument().isEmpty() || query.argument().equals(name);
        return switch (query.subject()) {
            case TOPICS -> topics(selected).sorted(TopicRow.FASTEST_FIRST);
            case DELETED ->
                DeletedTopicRow.of(
                                image(),
                                logs.kept().topicSizes(),
                                deletedTopicRetentionMs(),
                                System.currentTimeMillis())
                        .filter(row -> selected.test(row.topic()));
            case UNKNOWN -> UnknownLogReport.of(image(), logs, replicas, query.argument()).stream();
            case WRITERS -> writers().filter(row -> selected.test(row.topic()));
            case CLIENTS -> clients();
            case DISKS -> logs.directories().stream().map(this::disk);
            case CHANGES -> history.since(query.sinceMs()).stream();
            case LAG -> LagRows.positions(groups, selected, image(), onIncomplete);
            case DEPENDENCIES -> dependencies().stream();
            case BROKERS -> Stream.of(process.state().get());
            case REPAIR -> OutageFindings.of(image(), process.automation().apply(image())).stream();
            case BALANCE -> BalanceRows.load(process.load().apply(image()));
            case PINS -> BalanceRows.pins(image(), selected);
            case FILES -> LogFileRow.search(brokerId(), logs);
            case DAMAGE -> damage().rows().filter(row -> selected.test(row.topic()));
            case SUSPECT -> damage().suspect(query.argument());
            case LOST_OBJECTS -> tiering().losses().stream().filter(row -> selected.test(row.topic()));
            case TIERED -> tiering().partitions(selected).stream();
            case STORE -> Stream.of(tiering().store(query.argument().equals(StoreRow.CHECK)));
            case RACKS -> RackTraffic.of(image(), replicas).filter(row -> selected.test(row.topic()));
            case MEMORY -> memory().stream();
            case TRAFFIC -> counters.rows(query.argument());
        };
    }

    private Stream<TopicRow> topics(Predicate<String> selected) {
        Map<Uuid, Long> sizes = new HashMap<>();
        logs.directories()
                .forEach(directory ->
                        directory.logs().forEach((log, size) -> sizes.merge(log.topicId(), size.bytes(), Long::sum)));
        Mark since = older;
        return image().topics().values().stream()
                .filter(topic -> selected.test(topic.name()))
                .map(topic -> {
                    Traffic now = traffic(topic);
                    Traffic then = since.topics().getOrDefault(topic.id(), NO_TRAFFIC);
                    return new TopicRow(
                            topic.name(),
                            sizes.getOrDefault(topic.id(), 0L),
                            rate(now.bytesIn() - then.bytesIn(), since),
                            rate(now.recordsIn() - then.recordsIn(), since),
                            rate(now.bytesOut() - then.bytesOut(), since));
                });
    }

    public Stream<WriterRow> writers() {
        Map<Uuid, String> names = image().topicNames();
        Mark since = older;
        return usage.all()
                .mapMulti((client, rows) -> client.writes().forEach((id, writes) -> {
                    String topic = names.get(id);
                    if (topic != null) {
                        rows.accept(new WriterRow(
                                topic,
                                client.principal(),
                                client.clientId(),
                                client.address(),
                                writes.records().total(),
                                writes.bytes().total(),
                                writes.firstMs(),
                                writes.lastMs(),
                                rate(writes.records().recent(), since),
                                rate(writes.bytes().recent(), since)));
                    }
                }));
    }

    public Stream<ClientRow> clients() {
        Mark since = older;
        return usage.all()
                .filter(client -> client.requests().total() > 0)
                .map(client -> new ClientRow(
                        client.principal(),
                        client.clientId(),
                        client.address(),
                        rate(client.receivedBytes().recent(), since),
                        rate(client.sentBytes().recent(), since),
                        rate(client.requests().recent(), since),
                        client.receivedBytes().total(),
                        client.sentBytes().total(),
                        client.throttleMs().total()));
    }

    public DiskRow disk(LogStore.Directory directory) {
        DiskTrend trend = trends.getOrDefault(directory.path().toAbsolutePath().normalize(), new DiskTrend());
        return new DiskRow(
                brokerId(),
                directory.path().toString(),
                directory.online(),
                directory.full(),
                directory.totalBytes(),
                directory.usableBytes(),
                directory.logs().values().stream()
                        .mapToLong(LogStore.LogSize::bytes)
                        .sum(),
                trend.growthBytesPerSecond(),
                trend.observedSeconds(),
                directory.full() ? 0 : trend.fullInSeconds(directory.usableBytes()));
    }

    @Override
    public void close() {
        closed.countDown();
        moves.flushAll(System.currentTimeMillis());
        history.write();
    }
}
