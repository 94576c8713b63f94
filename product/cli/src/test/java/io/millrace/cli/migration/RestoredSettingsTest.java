package io.millrace.cli.migration;

import static io.millrace.cli.migration.BucketBrokers.POINT_INTERVAL;
import static io.millrace.cli.migration.BucketBrokers.TIERED;
import static io.millrace.cli.migration.BucketBrokers.awaitPoint;
import static io.millrace.cli.migration.BucketBrokers.produce;
import static io.millrace.cli.migration.BucketBrokers.records;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.protocol.ConnectTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores topics whose settings do not fit each other, or their records. */
@Timeout(300)
class RestoredSettingsTest {
    private final BucketBrokers bucket;

    RestoredSettingsTest(@TempDir Path directory) {
        this.bucket = new BucketBrokers(directory);
    }

    @AfterEach
    void stop() {
        bucket.close();
    }

    private LocalCluster replace(LocalCluster source) throws IOException {
        awaitPoint(source);
        bucket.stop(source);
        return bucket.start("target");
    }

    @Test
    void restoresTopicsThatConflictWithChangedDefaults() throws Exception {
        LocalCluster source = bucket.start("source", POINT_INTERVAL, "100");
        List<String> settings = List.of(
                "retention.ms=3600000",
                "retention.bytes=1000000",
                "remote.copy.lag.ms=172800000",
                "remote.log.copy.disable=true",
                "max.compaction.lag.ms=1000");
        for (int i = 0; i < settings.size(); i++) {
            source.run("topic create t" + i + TIERED + " -c " + settings.get(i));
        }
        produce(source, "t0", 0, 3);
        source.run(
                "config set --topic t0 max.message.bytes=100 message.timestamp.before.max.ms=1 min.insync.replicas=3");
        source.run(
                "config set log.local.retention.ms=86400000 log.local.retention.bytes=-1 log.cleaner.min.compaction.lag.ms=3600000 log.cleanup.policy=compact");
        LocalCluster target = replace(source);

        assertThat(target.run("restore " + bucket.url()))
                .contains(
                        "t0 gets local.retention.ms='-2' instead of '86400000', which conflicts with retention.ms=3600000",
                        "t0 gets cleanup.policy=''",
                        "t1 gets local.retention.bytes",
                        "t2 gets remote.copy.lag.ms",
                        "t3 gets local.retention.ms",
                        "t4 gets max.compaction.lag.ms");
        assertThat(target.read("t0")).isEqualTo(records(3));
        target.run("restore " + bucket.url());
    }

    @Test
    void restoresThreadCountsThatNeedSeveralStepsButNotTheName() throws Exception {
        LocalCluster source =
                bucket.start("source", POINT_INTERVAL, "100", "log.cleaner.threads", "3", "num.replica.fetchers", "2");
        source.run("topic create events" + TIERED);
        source.run("config set log.cleaner.threads=5 num.replica.fetchers=1 cluster.name=production");
        awaitPoint(source);
        LocalCluster target = bucket.start("target", "num.replica.fetchers", "9");

        target.run("restore " + bucket.url());

        assertThat(target.image().configs(new ConfigResource(ConfigResource.Type.BROKER, "")))
                .containsEntry("log.cleaner.threads", "5")
                .containsEntry("num.replica.fetchers", "1")
                .doesNotContainKey("cluster.name");
    }

    @Test
    void refusesToDeleteASegmentThatTheOriginalKept() throws Exception {
        LocalCluster source = bucket.start("source", POINT_INTERVAL, "100");
        source.run("topic create events -c retention.ms=-1" + TIERED);
        try (var producer = source.producer(Map.of())) {
            producer.send(new ProducerRecord<>("events", 0, 1_000L, "old", "x".repeat(600)))
                    .get();
        }
        produce(source, "events", 1, 3);
        bucket.segment(source, "events", 1);

        LocalCluster target = replace(source);
        String restore = "restore " + bucket.url() + " --config retention.ms=86400000";

        assertThat(target.run(ExitCode.FAILED, restore)).contains("1 of 3 in events", "Nothing was changed");
        assertThat(target.run(restore + " --allow-expired"))
                .contains("older than their topic's retention.ms: 1 of 3 in events");
    }

    @Test
    void refusesAPointWhoseRecordsHaveExpired() throws Exception {
        LocalCluster source = bucket.start("source", POINT_INTERVAL, "100");
        source.run("topic create events" + TIERED);
        produce(source, "events", 0, 3);
        bucket.segment(source, "events", 1);
        LocalCluster target = replace(source);

        assertThat(target.run(ExitCode.FAILED, "restore " + bucket.url() + " --config retention.ms=0"))
                .contains("3 of 3 in events", "Nothing was changed");
        assertThat(target.image().topic("events")).isEmpty();
    }

    @Test
    void pointHasConnectorsOnlyIfTheirTopicOptsInAndRestoresThemStopped() throws Exception {
        String hidden = ConnectTopics.PREFIX + "configs";
        String included = hidden + "_other";
        LocalCluster source = bucket.start("source", POINT_INTERVAL, "100");
        source.run("topic create " + hidden + " -c cleanup.policy=compact");
        source.run("topic create " + included + " -c cleanup.policy=compact -c restore.point.enable=true");
        source.produce(hidden, "connector-secret");
        source.produce(included, "connector-db");
        String advice = "config set --topic " + hidden + " restore.point.enable=";
        assertThat(source.run("doctor")).contains(hidden + " are in no restore point", advice + "true");
        LocalCluster target = replace(source);

        assertThat(target.run(ExitCode.FAILED, "restore " + bucket.url()))
                .contains("lacks the connectors and submitted queries in " + hidden + ',');
        target.run("restore " + bucket.url() + " --allow-incomplete");

        target.run(advice + "false");
        assertThat(target.run("doctor")).doesNotContain("in no restore point");
        assertThat(target.read(hidden)).isEmpty();
        assertThat(target.read(included))
                .satisfiesExactly(
                        state -> assertThat(state).contains("STOPPED"),
                        config -> assertThat(config).isEqualTo("1:connector-db"));
    }
}
