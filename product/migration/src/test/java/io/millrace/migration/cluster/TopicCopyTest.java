package io.millrace.migration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.migration.SilentListener;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.CreateTopicsResult.TopicMetadataAndConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

class TopicCopyTest {
    private static final Config DEFAULTS = new Config(List.of(new ConfigEntry(TopicConfigs.DURABILITY, "disk")));

    /** Answers only CreateTopics, as a cluster below the feature level of schemas does. */
    private static Admin olderTarget() {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (_, _, arguments) -> create(
                        (NewTopic) ((Collection<?>) arguments[0]).iterator().next()));
    }

    private static CreateTopicsResult create(NewTopic topic) {
        var result = new KafkaFutureImpl<TopicMetadataAndConfig>();
        if (topic.configs().keySet().stream().anyMatch(TopicConfigs.Validation::isKey)) {
            result.completeExceptionally(new InvalidConfigurationException("needs feature level 8"));
        } else {
            result.complete(new TopicMetadataAndConfig(Uuid.ONE_UUID, 1, 1, DEFAULTS));
        }
        return new CreateTopicsResult(Map.of(topic.name(), result)) {};
    }

    @Test
    void leavesOutKeysOfValidationThatTheTargetRejects() {
        var warnings = new TransferWarnings(new SilentListener());
        var topic = new TopicDefinition(
                "orders",
                Uuid.ONE_UUID,
                1,
                Map.of("confluent.value.schema.validation", "true", "retention.ms", "5"),
                Map.of());

        assertThat(new TopicCopy(olderTarget(), new AdminTopicChanges(olderTarget()), Optional.empty(), warnings)
                        .missingValues(topic, DEFAULTS))
                .containsOnlyKeys("retention.ms");
        assertThat(warnings.all())
                .singleElement()
                .asString()
                .contains("without confluent.value.schema.validation=true", "cluster upgrade");
    }
}
