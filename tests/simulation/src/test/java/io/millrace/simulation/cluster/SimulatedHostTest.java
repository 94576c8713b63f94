package io.millrace.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.check.Violations;
import io.millrace.simulation.client.Client;
import io.millrace.simulation.client.PartitionProducer;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.simulation.runtime.Trace;
import io.millrace.simulation.runtime.TraceAppender;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SimulatedHostTest {
    private static final int PARTITIONS = 8;

    private final Timeline timeline = new Timeline(1);
    private final Trace trace = new Trace(timeline, false);
    private final Cluster cluster = new Cluster(timeline, trace, 1, PlantedBug.NONE, false, false, 1 << 20);
    private final SimulatedHost host = cluster.hosts().getFirst();

    @BeforeEach
    void startCluster() {
        TraceAppender.install(trace, timeline);
        cluster.start();
        runFor(3 * Timeline.SECONDS);
    }

    @Test
    void startsAgainWhenTheDiskHasSpaceToReplayTheJournal() {
        produce();
        host.terminate(SimulatedHost.Termination.POWER_FAILURE);
        host.disk().capacity("data", 0);

        host.start();
        runFor(3 * Timeline.SECONDS);
        assertThat(host.broker()).isNull();
        assertThat(cluster.quorum().leader()).isNegative();

        host.disk().capacity("data", Long.MAX_VALUE);
        runFor(5 * Timeline.SECONDS);
        assertThat(host.broker()).isNotNull().matches(Broker::isRegistered);
    }

    @Test
    void reportsOtherFailuresOfAStart() {
        produce();
        host.terminate(SimulatedHost.Termination.POWER_FAILURE);
        host.disk().failAtChange(1);

        assertThatThrownBy(host::start).hasMessageContaining("Input/output error");
    }

    /** Writes to many partitions at once, so that flushes use the journal. */
    private void produce() {
        String topic = WorkloadTopics.PLAIN;
        var assignment = Collections.nCopies(PARTITIONS, List.of(host.id()));
        cluster.quorum().append(new CreateTopic(topic, WorkloadTopics.topicId(topic), assignment, Map.of()));
        var records = new RecordChecker(new Violations(trace));
        var settings = new PartitionProducer.Settings(false, 1, Timeline.MILLIS);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var client = new Client(cluster, "producer" + partition, 100 + partition, topic);
            var producer = new PartitionProducer(client, partition, settings, records);
            producer.start();
            timeline.after(300 * Timeline.MILLIS, producer::stop);
        }
        runFor(300 * Timeline.MILLIS);
    }

    private void runFor(long nanos) {
        long end = timeline.nowNanos() + nanos;
        while (timeline.nowNanos() < end) {
            timeline.step();
        }
    }
}
