package io.millrace.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.migration.MigrationBroker;
import io.millrace.migration.SilentListener;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterIdentity;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes the source and the target under a migration that follows. */
@Timeout(300)
@Tag("system")
class FollowingTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Follows topics on its own thread, which runs an action between the first round and the second. */
    private static final class Follower implements TransferListener, AutoCloseable {
        private final List<String> messages = new CopyOnWriteArrayList<>();
        private final FutureTask<?> action;
        private final MigrationRun run;
        private final FutureTask<TransferReport> report;

        Follower(ClusterLogs source, MigrationBroker target, List<String> topics, Callable<?> afterFirstRound)
                throws Exception {
            action = new FutureTask<>(afterFirstRound);
            var settings = new CopySettings(Optional.empty(), Map.of(), false, false);
            run = new MigrationRun(
                    source,
                    Optional.empty(),
                    target.logs(),
                    new TopicSelection(topics, List.of()),
                    settings,
                    true,
                    this);
            report = new FutureTask<>(run::follow);
            Thread.ofPlatform().start(report);
            action.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }

        @Override
        public void progress(String status) {
            messages.add(status);
            if (status.startsWith("Following")) {
                action.run(); // does nothing the second time
            }
        }

        @Override
        public void warning(String warning) {
            messages.add(warning);
        }

        void awaitMessages(String... parts) {
            await().atMost(LIMIT)
                    .until(() -> report.isDone() || Stream.of(parts).allMatch(messages.toString()::contains));
            assertThat(messages.toString()).contains(parts);
        }

        TransferReport stop() throws Exception {
            run.stop();
            return report.get();
        }

        @Override
        public void close() {
            run.stop();
            await().atMost(LIMIT).until(report::isDone);
        }
    }

    private static ClusterPolicies policies(MigrationBroker cluster) {
        return new PolicyReader(cluster.logs().admin(), "cluster", true, new TransferWarnings(new SilentListener()))
                .read(ClusterPolicies.NONE);
    }

    private static void addPolicies(Admin admin) throws Exception {
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1e9);
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", "ann")), List.of(rate))))
                .all()
                .get();
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "secret", PatternType.LITERAL),
                        new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all()
                .get();
    }

    private static void delete(MigrationBroker cluster, String topic) throws Exception {
        cluster.logs().admin().deleteTopics(List.of(topic)).all().get();
    }

    @Test
    void stopsAndDeletesNothingWhenAnotherClusterAnswersAtTheAddressOfTheSource(@TempDir Path data) throws Exception {
        try (var proxy = new FetchProxy();
                var target = new MigrationBroker(data.resolve("target"), Map.of());
                var address = new ClusterLogs(Map.of("bootstrap.servers", proxy.address()))) {
            var behindProxy = Map.of("advertised.listeners", "PLAINTEXT://" + proxy.address());
            try (var lost = new MigrationBroker(data.resolve("lost"), behindProxy);
                    var empty = new MigrationBroker(data.resolve("empty"), behindProxy)) {
                proxy.forwardTo(lost.bootstrap());
                lost.produce("orders", "a");
                addPolicies(address.admin());

                try (var follower = new Follower(address, target, List.of(), () -> {
                    proxy.switchTo(empty.bootstrap());
                    return null;
                })) {
                    assertThatThrownBy(() -> follower.report.get(30, TimeUnit.SECONDS))
                            .hasMessageContaining("The source is now the cluster")
                            .hasMessageContaining("keep it");
                }
            }
            assertThat(policies(target).acls()).hasSize(1);
            assertThat(policies(target).quotas()).hasSize(1);
            assertThat(target.read("orders")).containsExactly("0:a");
        }
    }

    @Test
    void stopsOnlyTheTopicsThatWereWrittenToOrCreatedAgain(@TempDir Path data) throws Exception {
        try (var source = new MigrationBroker(data.resolve("source"), Map.of());
                var target = new MigrationBroker(data.resolve("target"), Map.of())) {
            List<String> topics = List.of("healthy", "busy", "idle", "reborn", "dropped", "gone");
            for (String topic : topics) {
                source.produce(topic, "a");
            }
            try (var follower = new Follower(source.logs(), target, topics, () -> {
                target.produce("busy", "stray");
                target.produce("idle", "stray");
                source.produce("busy", "b");
                delete(source, "reborn");
                source.create("reborn", 1, Map.of());
                source.produce("reborn", "x", "y");
                delete(source, "gone");
                delete(target, "dropped");
                return null;
            })) {
                follower.awaitMessages(
                        "stopped topics busy, dropped, idle, reborn.",
                        "Topic gone was deleted in the source",
                        "created again");
                source.produce("healthy", "b");
                await().atMost(LIMIT).until(() -> target.read("healthy").equals(List.of("0:a", "1:b")));

                assertThat(follower.stop().hasFailed())
                        .as("in spite of --allow-incomplete")
                        .isTrue();
            }
            assertThat(target.read("reborn")).containsExactly("0:a");
            assertThat(target.read("gone")).containsExactly("0:a");
            assertThat(target.read("busy")).containsExactly("0:a", "1:stray");
        }
    }

    @Test
    void doesNotFetchFromATopicThatHasTakenTheName(@TempDir Path data) throws Exception {
        try (var source = new MigrationBroker(data, Map.of())) {
            source.produce("orders", "a");
            var range = new PartitionRange(new TopicPartition("orders", 0), 0, 1, false);
            BatchSource byId = source.logs()
                    .byTopicIds(ClusterIdentity.read(source.logs().admin()).topicIds());
            assertThat(byId.read(range)).hasSize(1);

            delete(source, "orders");
            source.create("orders", 1, Map.of());
            source.produce("orders", "x");

            assertThatThrownBy(() -> byId.read(range)).hasMessageContaining("created again while it was read");
        }
    }
}
