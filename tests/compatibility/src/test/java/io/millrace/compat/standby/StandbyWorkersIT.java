package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.FreePort;
import io.millrace.compat.MillraceWorker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Connectors and the jobs of queues run only in the primary. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyWorkersIT {
    private static final Map<String, String> ONE_SHARD = Map.of("share.coordinator.state.topic.num.partitions", "1");

    @Test
    void formerPrimaryRunsNeitherConnectorsNorJobs(@TempDir Path files) throws IOException {
        try (var primary = Region.single("workers-primary", ONE_SHARD);
                var standby = Region.single("workers-standby", ONE_SHARD);
                var worker = new MillraceWorker(files, primary.cluster().broker(0));
                var member = member(primary)) {
            primary.write("jobs", List.of("a"));
            primary.millrace("queue", "create", "workers", "--topic", "jobs").assertSucceeded();
            standby.follow(primary);
            standby.awaitCut();
            assertThat(standby.millrace("connect", "--listen", "127.0.0.1:" + FreePort.next())
                            .assertFailed()
                            .err())
                    .contains("would run in both clusters");

            assertThat(worker.isAlive()).isTrue();
            awaitJob(member);

            standby.millrace("standby", "promote", "--force").assertSucceeded();

            primary.awaitStatus("was promoted by force", "A forced promotion keeps all records of this cluster");
            assertThat(member.commitSync(Region.LIMIT).values())
                    .singleElement()
                    .satisfies(error -> assertThat(error).containsInstanceOf(PolicyViolationException.class));
            Awaitility.await().atMost(Region.LIMIT).until(() -> !worker.isAlive());
            assertThat(worker.log()).contains("would run in both clusters");
            try (var moved = member(standby)) {
                awaitJob(moved);
                assertThat(moved.commitSync(Region.LIMIT).values()).containsExactly(Optional.empty());
            }
        }
    }

    private static KafkaShareConsumer<String, String> member(Region region) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", region.cluster().bootstrap(), "group.id", "workers");
        return new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static void awaitJob(KafkaShareConsumer<String, String> member) {
        member.subscribe(List.of("jobs"));
        Awaitility.await()
                .atMost(Region.LIMIT)
                .pollInSameThread()
                .until(() -> !member.poll(Duration.ofSeconds(1)).isEmpty());
    }
}
