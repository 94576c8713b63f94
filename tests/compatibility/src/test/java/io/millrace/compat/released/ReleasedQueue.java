package io.millrace.compat.released;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Checks the queue in the data of feature level 9. It has key order, a back-off of 365 days, and the jobs b1, c1, a1 and a2, whose keys are
 * their letters. b1 was rejected and redriven, c1 accepted, and a1 released.
 */
final class ReleasedQueue {
    private static final Instant BACKOFF_END = Instant.parse("2027-12-31T10:49:30Z");
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private ReleasedQueue() {}

    static void assertState(StartedBroker broker) {
        String described = await().atMost(LIMIT)
                .until(
                        () -> broker.millrace("group", "describe", "jobs", "--json")
                                .out(),
                        json -> json.contains("\"held\":1"));
        assertThat(Long.parseLong(described.replaceFirst("(?s).*\"nextDueMs\":(-?\\d+).*", "$1")))
                .as("the end of the back-off, which must not start again")
                .isLessThan(BACKOFF_END.toEpochMilli());

        try (var admin = new JavaClients(broker.bootstrap()).admin()) {
            var noBackoff = new AlterConfigOp(new ConfigEntry("share.retry.backoff.ms", "0"), AlterConfigOp.OpType.SET);
            done(admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, "jobs"), List.of(noBackoff)))
                    .all());
        }
        assertThat(acceptThree(broker)).containsExactly("b1#1", "a1#2", "a2#1");
        await().atMost(LIMIT).untilAsserted(() -> {
            String counts = broker.millrace("queue", "redrive", "jobs", "--dry-run", "--json")
                    .out();
            assertThat(counts).contains("\"returned\":0,\"skipped\":1");
        });
    }

    /** Returns the jobs with their delivery counts. */
    private static List<String> acceptThree(StartedBroker broker) {
        Map<String, Object> config = Map.of("bootstrap.servers", broker.bootstrap(), "group.id", "jobs");
        List<String> jobs = new ArrayList<>();
        try (var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            await().atMost(LIMIT).pollInSameThread().until(() -> {
                worker.poll(Duration.ofMillis(100))
                        .forEach(job ->
                                jobs.add(job.value() + '#' + job.deliveryCount().orElseThrow()));
                worker.commitSync();
                return jobs.size() >= 3;
            });
        }
        return jobs;
    }
}
