package io.millrace.broker.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterClientQuotas;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ClientQuotaChange;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.access.DelegationTokenImage;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.quorum.local.LocalMetadataLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerMemoryTest {
    private static final long HEAP_BYTES = 1_000_000;

    private static CompletableFuture<Errors> submit(BrokerMemory memory, MetadataCommand command) {
        return CommandResults.submit(memory.metadata(), command, 600_000).thenApply(ApiError::error);
    }

    private static CreateTopic topic(String name) {
        return new CreateTopic(name, Uuid.randomUuid(), List.of(List.of(0)), Map.of());
    }

    private static ChangeConfigs config(ConfigResource.Type type, String name, String key, String value) {
        return new ChangeConfigs(
                List.of(new ConfigChange(new ConfigResource(type, name), Map.of(key, value), List.of())));
    }

    @Test
    void longSettingsCountWithTheirCopiesInASnapshot(@TempDir Path directory) throws IOException {
        try (var cluster = TestCluster.start(directory)) {
            var memory = new BrokerMemory(HEAP_BYTES, cluster.metadata, false);

            long stored = IntStream.range(0, 40)
                    .mapToObj(i -> submit(memory, config(ConfigResource.Type.GROUP, "g" + i, "key", "0".repeat(10_000)))
                            .join())
                    .filter(Errors.NONE::equals)
                    .count();

            assertThat(stored * 10_000).isBetween(HEAP_BYTES / 50, HEAP_BYTES / 10);
        }
    }

    @Test
    void refusesConcurrentTopicsAboveTheBudgetButNotInternalOnesOrConfiguration(@TempDir Path directory)
            throws IOException {
        try (var cluster = TestCluster.start(directory)) {
            var memory = new BrokerMemory(HEAP_BYTES, cluster.metadata, false);
            Uuid first = cluster.create("first", 1);

            var results = IntStream.range(0, 100)
                    .mapToObj(i -> submit(memory, topic("t" + i)))
                    .toList();

            assertThat(results).map(CompletableFuture::join).containsOnly(Errors.NONE, Errors.POLICY_VIOLATION);
            assertThat(cluster.metadata.image().topics()).hasSizeBetween(15, 40);
            assertThat(submit(memory, new CreatePartitions(first, 1, Collections.nCopies(40, List.of(0)), false))
                            .join())
                    .isEqualTo(Errors.POLICY_VIOLATION);
            assertThat(submit(memory, topic("first")).join()).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);
            assertThat(submit(memory, config(ConfigResource.Type.TOPIC, "first", "retention.ms", "1"))
                            .join())
                    .isEqualTo(Errors.NONE);

            memory.budget(StateKind.METADATA).limitTo(0);
            assertThat(submit(memory, topic(Topic.GROUP_METADATA_TOPIC_NAME)).join())
                    .isEqualTo(Errors.NONE);
            assertThat(submit(memory, new DeleteTopic(first)).join()).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void countsThePointersOfATieredTopicBeforeItsFirstUpload(@TempDir Path directory) throws IOException {
        try (var cluster = TestCluster.start(directory)) {
            cluster.create("t", 100);
            ChangeConfigs enable = config(ConfigResource.Type.TOPIC, "t", "remote.storage.enable", "true");
            long before = new MetadataSizes().of(cluster.metadata.image());
            long growth = MetadataSizes.growth(cluster.metadata.image(), enable);

            cluster.apply(enable);

            assertThat(growth).isGreaterThan(100_000);
            assertThat(new MetadataSizes().of(cluster.metadata.image())).isEqualTo(before + growth);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"acl", "quota", "user", "token", "config"})
    void refusesFurtherEntriesButNotThoseThatExist(String kind, @TempDir Path directory) throws IOException {
        try (var log = LocalMetadataLog.open(directory)) {
            log.submit(new CreateCluster(Uuid.randomUuid(), FeatureLevel.LATEST))
                    .join();
            var memory = new BrokerMemory(HEAP_BYTES / 10, log, false);

            int accepted = 0;
            while (accepted < 100 && submit(memory, entry(kind, accepted)).join() == Errors.NONE) {
                accepted++;
            }

            assertThat(accepted).isBetween(5, 32);
            assertThat(submit(memory, entry(kind, accepted)).join()).isEqualTo(Errors.POLICY_VIOLATION);
            assertThat(submit(memory, entry(kind, 0)).join()).isEqualTo(Errors.NONE);
        }
    }

    private static MetadataCommand entry(String kind, int number) {
        String name = "n".repeat(1_000) + number;
        KafkaPrincipal user = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
        return switch (kind) {
            case "acl" ->
                new CreateAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.GROUP, "g", PatternType.LITERAL),
                        new AccessControlEntry(user.toString(), "*", AclOperation.READ, AclPermissionType.ALLOW))));
            case "quota" ->
                new AlterClientQuotas(List.of(new ClientQuotaChange(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, name)),
                        Map.of("producer_byte_rate", 1.0),
                        List.of())));
            case "user" ->
                new SetScramCredential(
                        name,
                        ScramMechanism.SCRAM_SHA_256,
                        new StoredScramCredential(4_096, new byte[16], new byte[32], new byte[32]));
            case "token" ->
                new SetDelegationToken(new DelegationTokenImage("id" + number, user, user, List.of(), 0, 1, 2));
            default -> config(ConfigResource.Type.GROUP, name, "consumer.session.timeout.ms", "50000");
        };
    }

    @Test
    void keepsRoomForTheShardsOfOtherBrokersUntilItLeadsThem(@TempDir Path directory) throws IOException {
        try (var cluster = TestCluster.start(directory)) {
            cluster.register(1, false, TestCluster.LISTENER);
            cluster.register(2, false, TestCluster.LISTENER);
            var budget = new StateBudget(StateKind.GROUPS, 3_000);
            cluster.metadata.subscribe(new FailoverReserve(0, "shards", budget));

            cluster.create("shards", List.of(List.of(0, 1, 2), List.of(1, 0, 2), List.of(2, 0, 1)), Map.of());
            assertThat(budget.limitBytes()).isEqualTo(1_000);
            cluster.changeState(1, BrokerState.FENCED);
            assertThat(budget.limitBytes()).isEqualTo(2_000);
            cluster.changeState(2, BrokerState.FENCED);
            assertThat(budget.limitBytes()).isEqualTo(3_000);
        }
    }
}
