package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_CONFIG_RESOURCES;
import static org.apache.kafka.common.protocol.ApiKeys.PUSH_TELEMETRY;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;

/** Client telemetry (KIP-714): subscriptions, and which pushes are accepted. */
final class TelemetryScenarios {
    private static final byte SUBSCRIPTION = ConfigResource.Type.CLIENT_METRICS.id();

    private TelemetryScenarios() {}

    static List<Scenario> all() {
        return Stream.of(subscriptions(), pushes(), configurations())
                .flatMap(List::stream)
                .toList();
    }

    private static IncrementalAlterConfigsRequestData alter(String name, OpType operation, String... entries) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(SUBSCRIPTION)
                .setResourceName(name);
        for (String entry : entries) {
            resource.configs()
                    .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                            .setName(entry.substring(0, entry.indexOf('=')))
                            .setValue(entry.substring(entry.indexOf('=') + 1))
                            .setConfigOperation(operation.id()));
        }
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    /** Subscribes one client, and waits until the broker knows it. Returns the id of the subscription. */
    private static int subscribe(Exchange e, Uuid client, String... entries) throws IOException {
        e.sendUnrecorded(
                INCREMENTAL_ALTER_CONFIGS,
                alter(e.name("s") + client, OpType.SET, "match=client_instance_id=" + client));
        e.sendUnrecorded(INCREMENTAL_ALTER_CONFIGS, alter(e.name("s") + client, OpType.SET, entries));
        awaitKeys(e, e.name("s") + client, entries.length + 1);
        return ((GetTelemetrySubscriptionsResponseData) e.send(GET_TELEMETRY_SUBSCRIPTIONS, get(client)))
                .subscriptionId();
    }

    /** Apache Kafka changes configurations on its controller. They appear on the broker some time later. */
    private static void awaitKeys(Exchange e, String name, int count) throws IOException {
        e.awaitMetadata();
        e.sendUntil(
                DESCRIBE_CONFIGS,
                describe(name),
                DescribeConfigsResponseData.class,
                r -> r.results().getFirst().configs().stream()
                                .filter(config -> config.configSource() != 5)
                                .count()
                        == count);
    }

    private static DescribeConfigsRequestData describe(String name) {
        return new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(SUBSCRIPTION)
                        .setResourceName(name)
                        .setConfigurationKeys(null)));
    }

    private static GetTelemetrySubscriptionsRequestData get(Uuid client) {
        return new GetTelemetrySubscriptionsRequestData().setClientInstanceId(client);
    }

    private static PushTelemetryRequestData push(Uuid client, int subscription) {
        return new PushTelemetryRequestData().setClientInstanceId(client).setSubscriptionId(subscription);
    }

    private static List<Scenario> subscriptions() {
        return List.of(
                Scenario.of(GET_TELEMETRY_SUBSCRIPTIONS, "new client without a subscription", e -> {
                    var response = (GetTelemetrySubscriptionsResponseData) e.send(get(Uuid.ZERO_UUID));
                    e.send(get(response.clientInstanceId()));
                    e.send(PUSH_TELEMETRY, push(response.clientInstanceId(), response.subscriptionId()));
                }),
                Scenario.of(GET_TELEMETRY_SUBSCRIPTIONS, "prefixes and the shortest interval", e -> {
                    subscribe(e, new Uuid(1, 1), "metrics=org.b,org.a", "interval.ms=5000");
                    subscribe(e, new Uuid(1, 2), "metrics=org.a,*", "interval.ms=6000");
                    subscribe(e, new Uuid(1, 3), "metrics=");
                }));
    }

    private static List<Scenario> pushes() {
        return List.of(
                Scenario.of(PUSH_TELEMETRY, "too early, and after the end", e -> {
                    Uuid client = new Uuid(2, 1);
                    int id = subscribe(e, client, "metrics=*", "interval.ms=300000");
                    e.send(push(client, id));
                    e.send(push(client, id));
                    e.send(GET_TELEMETRY_SUBSCRIPTIONS, get(client));
                    e.send(push(client, id).setTerminating(true));
                    e.send(push(client, id).setTerminating(true));
                    e.send(push(client, id));
                }),
                Scenario.of(PUSH_TELEMETRY, "unknown subscription", e -> {
                    Uuid client = new Uuid(2, 2);
                    int id = subscribe(e, client, "metrics=*", "interval.ms=300000");
                    e.send(push(client, id + 1));
                    e.send(GET_TELEMETRY_SUBSCRIPTIONS, get(client));
                    e.send(push(client, id));
                    e.send(push(client, id + 1).setTerminating(true));
                    e.send(push(new Uuid(2, 9), 5));
                    e.send(push(Uuid.ZERO_UUID, 5));
                }),
                Scenario.of(PUSH_TELEMETRY, "unsupported compression", e -> {
                    for (int type : new int[] {5, 99, -1}) {
                        Uuid client = new Uuid(3, type + 1);
                        int id = subscribe(e, client, "metrics=*", "interval.ms=300000");
                        e.send(push(client, id).setCompressionType((byte) type));
                        e.send(GET_TELEMETRY_SUBSCRIPTIONS, get(client));
                    }
                }),
                Scenario.of(PUSH_TELEMETRY, "too large", e -> {
                    Uuid client = new Uuid(2, 4);
                    int id = subscribe(e, client, "metrics=*", "interval.ms=300000");
                    e.send(push(client, id).setMetrics(ByteBuffer.allocate((1 << 20) + 1)));
                    e.send(GET_TELEMETRY_SUBSCRIPTIONS, get(client));
                }));
    }

    private static AlterConfigsRequestData replace(String name, String key, String value) {
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(SUBSCRIPTION)
                .setResourceName(name);
        resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(key).setValue(value));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static List<Scenario> configurations() {
        return List.of(
                Scenario.of(INCREMENTAL_ALTER_CONFIGS, "client metrics subscription", e -> {
                    String name = e.name("s");
                    e.send(alter(name, OpType.SET, "metrics=a,b", "interval.ms=5000", "match=client_id=none"));
                    e.send(alter(name, OpType.APPEND, "metrics=c"));
                    e.send(alter(name, OpType.SUBTRACT, "metrics=a"));
                    e.send(alter(name, OpType.DELETE, "interval.ms="));
                    awaitKeys(e, name, 2);
                    e.send(DESCRIBE_CONFIGS, describe(name));
                    e.send(alter(name, OpType.DELETE, "metrics=", "match="));
                    awaitKeys(e, name, 0);
                    e.send(DESCRIBE_CONFIGS, describe(name));
                }),
                Scenario.of(INCREMENTAL_ALTER_CONFIGS, "invalid client metrics subscription", e -> {
                    e.send(alter("", OpType.SET, "metrics=a"));
                    for (String entry : List.of(
                            "no.such.key=a",
                            "interval.ms=99",
                            "interval.ms=3600001",
                            "interval.ms=x",
                            "match=a",
                            "match=planet=earth",
                            "match=client_id=",
                            "match=client_id=(",
                            "match=client_id=a=b")) {
                        e.send(alter(e.name("s"), OpType.SET, entry));
                    }
                }),
                Scenario.of(ALTER_CONFIGS, "client metrics subscription", e -> {
                    String name = e.name("s");
                    e.send(replace(name, "interval.ms", "5000"));
                    e.send(replace(name, "metrics", "a"));
                    e.send(replace(name, "metric", "a"));
                    awaitKeys(e, name, 1);
                    e.send(DESCRIBE_CONFIGS, describe(name));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "client metrics subscriptions", e -> {
                    e.send(describe(e.name("none")));
                    e.send(describe(""));
                }),
                Scenario.of(LIST_CONFIG_RESOURCES, "client metrics subscriptions", e -> {
                    String name = e.name("s");
                    e.sendUnrecorded(INCREMENTAL_ALTER_CONFIGS, alter(name, OpType.SET, "match=client_id=none"));
                    awaitKeys(e, name, 1);
                    var request = new ListConfigResourcesRequestData();
                    e.sendAndRecordOwn(
                            e.atLeast(1) ? request.setResourceTypes(List.of(SUBSCRIPTION)) : request,
                            ListConfigResourcesResponseData.class,
                            r -> r.configResources().removeIf(found -> !e.owns(found.resourceName())));
                }));
    }
}
