package io.millrace.simulation;

import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.PartitionImage;
import io.millrace.remote.store.FaultyObjectStore.Fault;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.check.RemoteChecker;
import io.millrace.simulation.check.Violations;
import io.millrace.simulation.client.Client;
import io.millrace.simulation.client.PartitionProducer;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedBucket;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.simulation.runtime.Trace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** The part of a run with tiered storage: faults of the store, a topic with unclean elections, and the checks of the remote logs. */
final class TieredWorkload {
    /** Replicas evict whatever is uploaded. */
    static final Map<String, String> CONFIGS = Map.of(
            TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG,
            "true",
            TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG,
            "1",
            TopicConfig.RETENTION_MS_CONFIG,
            "-1");

    private static final int PRODUCER_HOST = 500;

    private final Cluster cluster;
    private final Timeline timeline;
    private final SimulatedBucket bucket;
    private final List<RemoteChecker> checkers = new ArrayList<>();
    private final PartitionProducer producer;
    private final Violations violations;
    private Optional<RestorePointWorkload> points = Optional.empty();
    private boolean ended;

    TieredWorkload(Cluster cluster, int plainPartitions, RecordChecker plain, RecordChecker transactional) {
        this.cluster = cluster;
        timeline = cluster.timeline();
        bucket = cluster.bucket().orElseThrow();
        for (int index = 0; index < plainPartitions; index++) {
            checkers.add(new RemoteChecker(cluster, WorkloadTopics.PLAIN, index, plain));
        }
        for (int index = 0; index < WorkloadTopics.TRANSACTIONAL_PARTITIONS; index++) {
            checkers.add(new RemoteChecker(cluster, WorkloadTopics.TRANSACTIONAL, index, transactional));
        }
        violations = plain.violations();
        // An unclean election may lose acknowledged records that are not uploaded.
        RecordChecker ignored = new RecordChecker(new Violations(new Trace(timeline, false)));
        producer = new PartitionProducer(
                new Client(cluster, "unclean", PRODUCER_HOST, WorkloadTopics.UNCLEAN),
                0,
                new PartitionProducer.Settings(false, 1, 20 * Timeline.MILLIS),
                ignored);
    }

    /** Half of the runs take none, because points delay the deletion of objects. */
    void startRestorePoints() {
        if (timeline.oneIn(2)) {
            points = Optional.of(new RestorePointWorkload(cluster, checkers));
            points.get().start();
        }
    }

    void startUncleanElections() {
        checkers.add(new RemoteChecker(cluster, WorkloadTopics.UNCLEAN, 0, new RecordChecker(violations)));
        Map<String, String> configs = new HashMap<>(CONFIGS);
        configs.put(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "true");
        cluster.quorum()
                .append(new CreateTopic(
                        WorkloadTopics.UNCLEAN,
                        WorkloadTopics.topicId(WorkloadTopics.UNCLEAN),
                        List.of(List.of(0, 1)),
                        configs));
        producer.start();
        timeline.after(timeline.between(500 * Timeline.MILLIS, 2 * Timeline.SECONDS), this::provokeUncleanElection);
    }

    /** Each change also applies the late writes. One that is later than the delete delay would leave an object behind. */
    void changeStoreFaults() {
        heal();
        if (!ended) {
            bucket.faults().fail(timeline.oneIn(2) ? 0 : 0.03, Fault.values()).away(timeline.oneIn(5));
            timeline.after(timeline.between(100 * Timeline.MILLIS, 900 * Timeline.MILLIS), this::changeStoreFaults);
        }
    }

    private void heal() {
        try {
            bucket.faults().heal();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The follower misses records that are uploaded, and is then the only replica. */
    private void provokeUncleanElection() {
        PartitionImage partition = uncleanPartition();
        if (ended || !partition.hasLeader()) {
            return;
        }
        List<SimulatedHost> followers = partition.replicas().stream()
                .filter(id -> id != partition.leader())
                .map(cluster.hosts()::get)
                .toList();
        followers.forEach(this::killAndFence);
        timeline.after(timeline.between(500 * Timeline.MILLIS, 2 * Timeline.SECONDS), () -> {
            followers.forEach(SimulatedHost::start);
            SimulatedHost leader = cluster.hosts().get(partition.leader());
            killAndFence(leader);
            startAfterElection(leader);
        });
    }

    private void startAfterElection(SimulatedHost formerLeader) {
        timeline.after(300 * Timeline.MILLIS, () -> {
            if (uncleanPartition().hasLeader()) {
                formerLeader.start();
            } else {
                startAfterElection(formerLeader);
            }
        });
    }

    private PartitionImage uncleanPartition() {
        return cluster.quorum()
                .latest()
                .topic(WorkloadTopics.UNCLEAN)
                .orElseThrow()
                .partitions()
                .getFirst();
    }

    private void killAndFence(SimulatedHost host) {
        host.terminate(SimulatedHost.Termination.KILL);
        host.fence();
    }

    void check() {
        checkers.forEach(RemoteChecker::check);
    }

    void repairAndStop() {
        ended = true;
        heal();
        producer.stop();
        points.ifPresent(RestorePointWorkload::stop);
    }

    boolean isSettled() {
        return producer.isDone() && checkers.stream().allMatch(RemoteChecker::isSettled);
    }

    /** Makes the last checks, and turns tiered storage off, which must delete all objects. */
    void finish() {
        try {
            for (RemoteChecker checker : checkers) {
                checker.checkSettled();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        checkers.clear();
        Map<String, String> off = Map.of(
                TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG,
                "false",
                TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG,
                "true");
        cluster.quorum()
                .append(new ChangeConfigs(Stream.of(
                                WorkloadTopics.PLAIN, WorkloadTopics.TRANSACTIONAL, WorkloadTopics.UNCLEAN)
                        .filter(cluster.quorum().latest().topics()::containsKey)
                        .map(topic -> new ConfigChange(
                                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                off,
                                List.of(TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG)))
                        .toList()));
    }

    boolean isBucketEmpty() {
        return bucket.objects().keys().isEmpty();
    }
}
