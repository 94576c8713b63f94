package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_REPLICA_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_CONFIG_RESOURCES;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.jspecify.annotations.Nullable;

/** Configurations, log directories and client quotas. */
final class ConfigScenarios {
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte GROUP = 32;
    private static final String INTERNAL_SEGMENT_BYTES = "internal.segment.bytes";

    private static final List<String> CLEANER_VALUES = List.of(
            "io.max.bytes.per.second=-1",
            "io.max.bytes.per.second=0",
            "io.max.bytes.per.second=x",
            "io.buffer.load.factor=-1",
            "io.buffer.load.factor=2",
            "backoff.ms=-1",
            "backoff.ms=0",
            "dedupe.buffer.size=-1",
            "dedupe.buffer.size=2097152",
            "threads=-1",
            "threads=0",
            "threads=2",
            "threads=3");

    private ConfigScenarios() {}

    static List<Scenario> all() {
        return Stream.of(
                        descriptions(),
                        groups(),
                        internalKeys(),
                        replacements(),
                        increments(),
                        invalidIncrements(),
                        others())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Scenario> descriptions() {
        return List.of(
                Scenario.of(DESCRIBE_CONFIGS, "all configs of a topic", e -> {
                    e.send(description(TOPIC, e.createTopic("t", 1, Map.of("retention.ms", "5000")), null));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "all configs of a topic with synonyms", e -> {
                    var topic = e.createTopic("t", 1, Map.of("retention.ms", "5000"));
                    e.send(description(TOPIC, topic, null).setIncludeSynonyms(true));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "with documentation", e -> {
                            var keys = List.of("retention.ms", "cleanup.policy", "segment.bytes");
                            e.send(description(TOPIC, e.createTopic("t"), keys).setIncludeDocumentation(true));
                        })
                        .since(3),
                Scenario.of(DESCRIBE_CONFIGS, "selected configs, one of them unknown", e -> {
                    e.send(description(
                            TOPIC, e.createTopic("t"), List.of("retention.ms", "no.such.key", "cleanup.policy")));
                }),
                Scenario.of(
                        DESCRIBE_CONFIGS, "no configs", e -> e.send(description(TOPIC, e.createTopic("t"), List.of()))),
                Scenario.of(DESCRIBE_CONFIGS, "unknown topic", e -> {
                    e.send(description(TOPIC, e.name("none"), null));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "invalid topic", e -> {
                    e.send(description(TOPIC, "a b", null));
                    e.send(description(TOPIC, "", null));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "broker", e -> {
                    var keys = List.of("message.max.bytes", "num.partitions", "offsets.topic.num.partitions");
                    e.send(description(BROKER, "0", keys).setIncludeSynonyms(true));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "cluster-wide default of brokers", e -> {
                    e.send(description(BROKER, "", List.of("message.max.bytes")));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "unknown broker", e -> {
                    e.send(description(BROKER, "7", null));
                    e.send(description(BROKER, "zero", null));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "unknown resource type", e -> {
                    e.send(description((byte) 99, "x", null));
                    e.send(description((byte) 0, "x", null));
                    e.send(description((byte) -1, "x", null));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "several resources, one of them twice", e -> {
                    var topic = e.createTopic("t");
                    var request = description(TOPIC, topic, List.of("retention.ms"));
                    var again = description(TOPIC, topic, List.of("segment.bytes"));
                    var none = description(TOPIC, e.name("none"), null);
                    request.setResources(new ArrayList<>(request.resources()));
                    request.resources().addAll(again.resources());
                    request.resources().addAll(none.resources());
                    e.send(request);
                }),
                Scenario.of(DESCRIBE_CONFIGS, "no resources", e -> e.send(new DescribeConfigsRequestData())));
    }

    private static List<Scenario> groups() {
        return List.of(
                Scenario.of(DESCRIBE_CONFIGS, "defaults of a group with synonyms", e -> {
                    e.send(description(GROUP, e.name("g"), null).setIncludeSynonyms(true));
                }),
                Scenario.of(DESCRIBE_CONFIGS, "own values of a group with synonyms", e -> {
                    var group = e.name("g");
                    e.sendUnrecorded(
                            INCREMENTAL_ALTER_CONFIGS,
                            increment(GROUP, group, 0, "share.auto.offset.reset", "earliest"));
                    e.sendUnrecorded(
                            INCREMENTAL_ALTER_CONFIGS, increment(GROUP, group, 0, "share.delivery.count.limit", "5"));
                    e.awaitMetadata();
                    e.send(description(GROUP, group, null).setIncludeSynonyms(true));
                }));
    }

    private static List<Scenario> internalKeys() {
        return List.of(
                Scenario.of(DESCRIBE_CONFIGS, "internal segment size, set and not set", e -> {
                    var small = e.createTopic("small", 1, Map.of(INTERNAL_SEGMENT_BYTES, "200"));
                    e.send(description(TOPIC, small, null).setIncludeSynonyms(true));
                    e.send(description(TOPIC, small, List.of(INTERNAL_SEGMENT_BYTES)));
                    e.send(description(TOPIC, e.createTopic("t"), List.of(INTERNAL_SEGMENT_BYTES)));
                }),
                increment("set the internal segment size", 0, INTERNAL_SEGMENT_BYTES, "200"),
                increment("set the internal segment size to -1", 0, INTERNAL_SEGMENT_BYTES, "-1"),
                increment("set the internal segment size to a word", 0, INTERNAL_SEGMENT_BYTES, "small"));
    }

    private static List<Scenario> replacements() {
        return List.of(
                Scenario.of(ALTER_CONFIGS, "replaces all configs", e -> {
                    var topic = e.createTopic("t", 1, Map.of("retention.ms", "5000"));
                    e.send(replacement(TOPIC, topic, "segment.bytes", "2000000"));
                    awaitAndRecord(e, topic, "segment.bytes", "2000000");
                }),
                Scenario.of(ALTER_CONFIGS, "validate only", e -> {
                    var topic = e.createTopic("t");
                    e.send(replacement(TOPIC, topic, "segment.bytes", "2000000").setValidateOnly(true));
                    e.send(DESCRIBE_CONFIGS, description(TOPIC, topic, List.of("segment.bytes")));
                }),
                Scenario.of(ALTER_CONFIGS, "value of the wrong type", e -> {
                    e.send(replacement(TOPIC, e.createTopic("t"), "segment.bytes", "many"));
                }),
                Scenario.of(
                        ALTER_CONFIGS,
                        "unknown key",
                        e -> e.send(replacement(TOPIC, e.createTopic("t"), "no.such", "1"))),
                Scenario.of(ALTER_CONFIGS, "null value", e -> {
                    e.send(replacement(TOPIC, e.createTopic("t"), "segment.bytes", null));
                }),
                Scenario.of(ALTER_CONFIGS, "unknown topic", e -> {
                    e.send(replacement(TOPIC, e.name("none"), "segment.bytes", "2000000"));
                    e.send(replacement(TOPIC, "a b", "segment.bytes", "2000000"));
                }),
                Scenario.of(ALTER_CONFIGS, "unknown resource type", e -> {
                    e.send(replacement((byte) 99, "x", "segment.bytes", "2000000"));
                }),
                Scenario.of(ALTER_CONFIGS, "no resources", e -> e.send(new AlterConfigsRequestData())));
    }

    private static List<Scenario> increments() {
        return List.of(
                increment("set", 0, "retention.ms", "7000"),
                increment("delete", 1, "retention.ms", null),
                increment("delete a config that is not set", 1, "segment.bytes", null),
                increment("delete with a value", 1, "retention.ms", "9"),
                increment("append", 2, "cleanup.policy", "compact"),
                increment("append an existing value", 2, "cleanup.policy", "delete"),
                increment("subtract", 3, "cleanup.policy", "delete"),
                increment("subtract a missing value", 3, "cleanup.policy", "compact"),
                increment("set with spaces", 0, "retention.ms", " 7000 "),
                increment("set to the default", 0, "segment.bytes", "1073741824"),
                Scenario.of(INCREMENTAL_ALTER_CONFIGS, "validate only", e -> {
                    var topic = e.createTopic("t");
                    e.send(increment(TOPIC, topic, 0, "retention.ms", "7000").setValidateOnly(true));
                    e.send(DESCRIBE_CONFIGS, description(TOPIC, topic, List.of("retention.ms")));
                }));
    }

    private static List<Scenario> invalidIncrements() {
        return List.of(
                increment("set null", 0, "retention.ms", null),
                increment("set a value of the wrong type", 0, "retention.ms", "soon"),
                increment("set a value out of range", 0, "segment.bytes", "-7"),
                increment("set an unknown key", 0, "no.such.key", "1"),
                increment("set an empty key", 0, "", "1"),
                increment("append to a number", 2, "retention.ms", "1"),
                increment("append an unsupported value", 2, "cleanup.policy", "shred"),
                increment("unknown operation", 9, "retention.ms", "1"),
                increment("negative operation", -1, "retention.ms", "1"),
                Scenario.of(INCREMENTAL_ALTER_CONFIGS, "one key twice", e -> {
                    var request = increment(TOPIC, e.createTopic("t"), 0, "retention.ms", "1000");
                    var more = increment(TOPIC, "x", 1, "retention.ms", null);
                    request.resources()
                            .iterator()
                            .next()
                            .configs()
                            .add(more.resources()
                                    .iterator()
                                    .next()
                                    .configs()
                                    .iterator()
                                    .next()
                                    .duplicate());
                    e.send(request);
                }),
                Scenario.of(INCREMENTAL_ALTER_CONFIGS, "unknown topic", e -> {
                    e.send(increment(TOPIC, e.name("none"), 0, "retention.ms", "1"));
                    e.send(increment(TOPIC, "a b", 0, "retention.ms", "1"));
                    e.send(increment(TOPIC, "", 0, "retention.ms", "1"));
                }),
                Scenario.of(INCREMENTAL_ALTER_CONFIGS, "unknown broker", e -> {
                    e.send(increment(BROKER, "zero", 0, "message.max.bytes", "1000"));
                }),
                Scenario.of(INCREMENTAL_ALTER_CONFIGS, "log cleaner values inside and outside their range", e -> {
                    for (String value : CLEANER_VALUES) {
                        var keyAndValue = value.split("=", -1);
                        e.send(increment(BROKER, "0", 0, "log.cleaner." + keyAndValue[0], keyAndValue[1])
                                .setValidateOnly(true));
                    }
                }),
                Scenario.of(INCREMENTAL_ALTER_CONFIGS, "unknown resource type", e -> {
                    e.send(increment((byte) 99, "x", 0, "retention.ms", "1"));
                }),
                Scenario.of(
                        INCREMENTAL_ALTER_CONFIGS,
                        "no resources",
                        e -> e.send(new IncrementalAlterConfigsRequestData())));
    }

    private static List<Scenario> others() {
        return List.of(
                Scenario.of(
                        LIST_CONFIG_RESOURCES,
                        "default request",
                        e -> sendAndRecordOwn(e, new ListConfigResourcesRequestData())),
                Scenario.of(LIST_CONFIG_RESOURCES, "topics", e -> {
                            e.createTopic("t", 1, Map.of("retention.ms", "5000"));
                            sendAndRecordOwn(e, listing(TOPIC));
                        })
                        .since(1),
                Scenario.of(LIST_CONFIG_RESOURCES, "brokers", e -> e.send(listing(BROKER)))
                        .since(1),
                Scenario.of(LIST_CONFIG_RESOURCES, "unknown resource types", e -> {
                            e.send(listing((byte) 99));
                            e.send(listing((byte) 0));
                            sendAndRecordOwn(e, listing(TOPIC, (byte) 99));
                        })
                        .since(1),
                Scenario.of(ALTER_REPLICA_LOG_DIRS, "unknown directory", e -> {
                    e.send(moves(e.createTopic("t", 2, Map.of()), 0, "/no/such/directory"));
                    e.send(moves(e.createTopic("t", 2, Map.of()), 7, "/no/such/directory"));
                    e.send(moves(e.name("none"), 0, "/no/such/directory"));
                    e.send(moves(e.name("none"), 0, ""));
                }),
                Scenario.of(ALTER_REPLICA_LOG_DIRS, "topic name too long for a future replica", e -> {
                    e.send(moves("t".repeat(249), 0, "/no/such/directory"));
                    e.send(moves("t".repeat(214), 0, "/no/such/directory"));
                    e.send(moves("t".repeat(213), 0, "/no/such/directory"));
                }),
                Scenario.of(
                        ALTER_REPLICA_LOG_DIRS, "no directories", e -> e.send(new AlterReplicaLogDirsRequestData())),
                Scenario.of(DESCRIBE_LOG_DIRS, "partitions of a topic", e -> {
                    var topic = e.createTopic("t", 3, Map.of());
                    e.append(topic, 1, OracleBatches.plain(3));
                    e.send(directories(topic, 0, 1));
                }),
                Scenario.of(DESCRIBE_LOG_DIRS, "unknown partitions", e -> {
                    e.send(directories(e.createTopic("t"), 0, 5));
                    e.send(directories(e.name("none"), 0));
                }),
                Scenario.of(DESCRIBE_LOG_DIRS, "no topics", e -> e.send(new DescribeLogDirsRequestData())),
                Scenario.of(DESCRIBE_CLIENT_QUOTAS, "all", e -> e.send(new DescribeClientQuotasRequestData())),
                Scenario.of(DESCRIBE_CLIENT_QUOTAS, "of a user", e -> e.send(quotas("user", 0, "anna"))),
                Scenario.of(DESCRIBE_CLIENT_QUOTAS, "of any client id", e -> e.send(quotas("client-id", 2, null))),
                Scenario.of(DESCRIBE_CLIENT_QUOTAS, "default of addresses", e -> e.send(quotas("ip", 1, null))),
                Scenario.of(DESCRIBE_CLIENT_QUOTAS, "unknown entity types", e -> {
                    e.send(quotas("planet", 0, "earth"));
                    e.send(quotas("", 0, "earth"));
                }),
                Scenario.of(DESCRIBE_CLIENT_QUOTAS, "unknown match type", e -> e.send(quotas("user", 9, "x"))));
    }

    private static Scenario increment(String name, int operation, String key, @Nullable String value) {
        return Scenario.of(INCREMENTAL_ALTER_CONFIGS, name, e -> {
            var topic = e.createTopic("t", 1, Map.of("retention.ms", "5000"));
            e.send(increment(TOPIC, topic, operation, key, value));
            // The broker applies changes in order: when the second one is visible, the first one is, too.
            e.sendUnrecorded(INCREMENTAL_ALTER_CONFIGS, increment(TOPIC, topic, 0, "index.interval.bytes", "5000"));
            awaitAndRecord(e, topic, "index.interval.bytes", "5000");
        });
    }

    /** Waits until the topic's configuration contains the value, and records the keys that the scenarios change. */
    private static void awaitAndRecord(Exchange e, String topic, String key, String value) throws IOException {
        awaitValue(e, topic, key, value);
        var keys = List.of("retention.ms", "segment.bytes", "cleanup.policy");
        e.send(DESCRIBE_CONFIGS, description(TOPIC, topic, keys));
    }

    /** Sets a value of a topic, and waits until the broker shows it. */
    static void setAndAwait(Exchange e, String topic, String key, String value) throws IOException {
        e.sendUnrecorded(INCREMENTAL_ALTER_CONFIGS, increment(TOPIC, topic, 0, key, value));
        awaitValue(e, topic, key, value);
    }

    private static void awaitValue(Exchange e, String topic, String key, String value) throws IOException {
        e.sendUntil(
                DESCRIBE_CONFIGS,
                description(TOPIC, topic, List.of(key)),
                DescribeConfigsResponseData.class,
                r -> value.equals(r.results().getFirst().configs().getFirst().value()));
    }

    private static DescribeConfigsRequestData description(byte type, String name, @Nullable List<String> keys) {
        var resource = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(type)
                .setResourceName(name)
                .setConfigurationKeys(keys);
        return new DescribeConfigsRequestData().setResources(List.of(resource));
    }

    private static AlterConfigsRequestData replacement(byte type, String name, String key, @Nullable String value) {
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type)
                .setResourceName(name);
        resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(key).setValue(value));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static IncrementalAlterConfigsRequestData increment(
            byte type, String name, int operation, String key, @Nullable String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type)
                .setResourceName(name);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setConfigOperation((byte) operation)
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static ListConfigResourcesRequestData listing(Byte... types) {
        return new ListConfigResourcesRequestData().setResourceTypes(List.of(types));
    }

    private static void sendAndRecordOwn(Exchange e, ListConfigResourcesRequestData request) throws IOException {
        e.sendAndRecordOwn(
                request,
                ListConfigResourcesResponseData.class,
                r -> r.configResources().removeIf(c -> c.resourceType() == TOPIC && !e.owns(c.resourceName())));
    }

    private static DescribeLogDirsRequestData directories(String topic, Integer... partitions) {
        var request = new DescribeLogDirsRequestData();
        request.topics()
                .add(new DescribeLogDirsRequestData.DescribableLogDirTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(partitions)));
        return request;
    }

    private static DescribeClientQuotasRequestData quotas(String entity, int matchType, @Nullable String match) {
        var component = new DescribeClientQuotasRequestData.ComponentData()
                .setEntityType(entity)
                .setMatchType((byte) matchType)
                .setMatch(match);
        return new DescribeClientQuotasRequestData().setComponents(List.of(component));
    }

    private static AlterReplicaLogDirsRequestData moves(String topic, int partition, String directory) {
        var topics = new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopicCollection();
        topics.add(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                .setName(topic)
                .setPartitions(List.of(partition)));
        var request = new AlterReplicaLogDirsRequestData();
        request.dirs()
                .add(new AlterReplicaLogDirsRequestData.AlterReplicaLogDir()
                        .setPath(directory)
                        .setTopics(topics));
        return request;
    }
}
