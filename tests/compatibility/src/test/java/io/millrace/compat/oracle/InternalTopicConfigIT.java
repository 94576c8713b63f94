package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests that configuration changes of {@code __consumer_offsets} apply to the records that the coordinator writes. */
final class InternalTopicConfigIT {
    private static final int LARGE_BYTES = 1_500_000;

    @Test
    void acceptsLargeAssignmentAfterMaxMessageBytesIsRaised() throws IOException {
        try (var broker = StartedBroker.start("internal-topic", Map.of());
                var exchange = new Exchange(
                        Scenario.of(SYNC_GROUP, "large", e -> {}), (short) 5, broker.port(), new HashMap<>())) {
            awaitCoordinator(exchange, "before");
            awaitCoordinator(exchange, "after");

            assertThat(syncLargeAssignment(exchange, "before")).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
            setTopicConfig(exchange, "max.message.bytes", "10485760");
            assertThat(syncLargeAssignment(exchange, "after")).isEqualTo(Errors.NONE);
        }
    }

    private static void awaitCoordinator(Exchange exchange, String group) throws IOException {
        exchange.sendUntil(
                ApiKeys.FIND_COORDINATOR,
                new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)),
                FindCoordinatorResponseData.class,
                r -> r.coordinators().getFirst().errorCode() == 0);
        exchange.sendUntil(
                ApiKeys.DESCRIBE_GROUPS,
                new DescribeGroupsRequestData().setGroups(List.of(group)),
                DescribeGroupsResponseData.class,
                r -> r.groups().getFirst().errorCode() == Errors.GROUP_ID_NOT_FOUND.code());
    }

    private static Errors syncLargeAssignment(Exchange exchange, String group) throws IOException {
        var member = Membership.join(exchange, group);
        var request = Membership.withProtocol(member.assignRequest(new byte[LARGE_BYTES]));
        return Errors.forCode(((SyncGroupResponseData) exchange.sendUnrecorded(SYNC_GROUP, request)).errorCode());
    }

    private static void setTopicConfig(Exchange exchange, String key, String value) throws IOException {
        var configs = new IncrementalAlterConfigsRequestData.AlterableConfigCollection();
        configs.add(new AlterableConfig().setName(key).setValue(value));
        var resources = new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection();
        resources.add(new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("__consumer_offsets")
                .setConfigs(configs));
        exchange.sendUnrecorded(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS, new IncrementalAlterConfigsRequestData().setResources(resources));
    }
}
