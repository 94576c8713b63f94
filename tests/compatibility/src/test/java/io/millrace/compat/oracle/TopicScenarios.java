package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.CREATE_PARTITIONS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_TOPICS;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.jspecify.annotations.Nullable;

/** CreateTopics, CreatePartitions and DeleteTopics. */
final class TopicScenarios {
    private TopicScenarios() {}

    static List<Scenario> all() {
        return Stream.of(
                        creations().stream(),
                        creationsTogether().stream(),
                        partitionIncreases().stream(),
                        deletions().stream())
                .flatMap(s -> s)
                .toList();
    }

    /**
     * Creates a changed topic, and validates another one. Without the change they have one partition and one replica.
     */
    private static Scenario creation(String name, UnaryOperator<CreatableTopic> change) {
        return Scenario.of(CREATE_TOPICS, name, e -> {
            var topic = change.apply(topic(e.name("t"), 1, 1));
            e.send(creation(topic));
            e.send(creation(change.apply(topic(e.name("u"), 1, 1))).setValidateOnly(true));
        });
    }

    private static List<Scenario> creations() {
        return List.of(
                creation("one", t -> t),
                creation("ten partitions", t -> t.setNumPartitions(10)),
                creation("broker's defaults", t -> t.setNumPartitions(-1).setReplicationFactor((short) -1))
                        .since(4),
                creation("no partitions", t -> t.setNumPartitions(0)),
                creation("negative partitions", t -> t.setNumPartitions(-2)),
                creation("maximum number of partitions", t -> t.setNumPartitions(Integer.MAX_VALUE)),
                creation("no replicas", t -> t.setReplicationFactor((short) 0)),
                creation("negative replicas", t -> t.setReplicationFactor((short) -2)),
                creation("three replicas", t -> t.setReplicationFactor((short) 3)),
                creation("invalid name", t -> t.setName("a b")),
                creation("empty name", t -> t.setName("")),
                creation("dot", t -> t.setName(".")),
                creation(
                        "name of 249 characters",
                        t -> t.setName(
                                ("x".repeat(249) + t.name()).substring(t.name().length()))),
                creation("name of 250 characters", t -> t.setName("x".repeat(250))),
                creation("one config", t -> with(t, "retention.ms", "1000")),
                creation(
                        "several configs",
                        t -> with(
                                with(with(t, "cleanup.policy", "compact,delete"), "compression.type", "zstd"),
                                "min.cleanable.dirty.ratio",
                                "0.3")),
                creation("config value of the wrong type", t -> with(t, "retention.ms", "soon")),
                creation("config value out of range", t -> with(t, "segment.bytes", "1")),
                creation("unsupported config value", t -> with(t, "cleanup.policy", "shred")),
                creation("unknown config", t -> with(t, "no.such.key", "1")),
                creation("null config value", t -> with(t, "retention.ms", null)),
                creation("empty config value", t -> with(t, "retention.ms", "")),
                creation("empty config name", t -> with(t, "", "1")),
                creation("retention -1", t -> with(t, "retention.ms", "-1")),
                creation("retention -2", t -> with(t, "retention.ms", "-2")),
                creation("replica assignment", t -> assigned(unsized(t), 0, 0)),
                creation("replica assignment of two partitions", t -> assigned(assigned(unsized(t), 0, 0), 1, 0)),
                creation("replica assignment and partition count", t -> assigned(t, 0, 0)),
                creation("replica assignment to an unknown broker", t -> assigned(unsized(t), 0, 9)),
                creation("replica assignment to a negative broker id", t -> assigned(unsized(t), 0, -1)),
                creation("replica assignment with a repeated broker", t -> assigned(unsized(t), 0, 0, 0)),
                creation("replica assignment without brokers", t -> assigned(unsized(t), 0)),
                creation("replica assignment without partition 0", t -> assigned(unsized(t), 1, 0)),
                creation(
                        "replica assignment with a missing partition", t -> assigned(assigned(unsized(t), 0, 0), 2, 0)),
                creation(
                        "replica assignment with different replica counts",
                        t -> assigned(assigned(unsized(t), 0, 0), 1, 0, 9)));
    }

    private static List<Scenario> creationsTogether() {
        return List.of(
                Scenario.of(CREATE_TOPICS, "existing topic", e -> e.send(creation(topic(e.createTopic("t"), 1, 1)))),
                Scenario.of(CREATE_TOPICS, "existing topic, validate only", e -> {
                    e.send(creation(topic(e.createTopic("t"), 1, 1)).setValidateOnly(true));
                }),
                Scenario.of(CREATE_TOPICS, "colliding name", e -> {
                    e.createTopic("a.b");
                    e.send(creation(topic(e.name("a_b"), 1, 1)));
                }),
                // Colliding names in one request are not compared: Apache Kafka creates both topics, Millrace rejects
                // the second one.
                Scenario.of(CREATE_TOPICS, "one name twice", e -> {
                    e.send(creation(topic(e.name("t"), 1, 1), topic(e.name("t"), 2, 1), topic(e.name("u"), 1, 1)));
                }),
                Scenario.of(CREATE_TOPICS, "valid and invalid topics", e -> {
                    e.send(creation(topic(e.name("t"), 1, 1), topic("a b", 1, 1), topic(e.name("v"), 0, 1)));
                }),
                Scenario.of(CREATE_TOPICS, "no topics", e -> e.send(creation())),
                Scenario.of(CREATE_TOPICS, "internal topic", e -> {
                    e.send(creation(topic("__consumer_offsets", 1, 1)));
                    e.send(creation(topic("__cluster_metadata", 1, 1)));
                }));
    }

    private static List<Scenario> partitionIncreases() {
        return List.of(
                increase("higher count", 3, null),
                increase("same count", 2, null),
                increase("lower count", 1, null),
                increase("count 0", 0, null),
                increase("negative count", -1, null),
                increase("replica assignment", 3, List.of(List.of(0))),
                increase("too few assignments", 4, List.of(List.of(0))),
                increase("too many assignments", 3, List.of(List.of(0), List.of(0))),
                increase("replica assignment to an unknown broker", 3, List.of(List.of(9))),
                increase("replica assignment with a repeated broker", 3, List.of(List.of(0, 0))),
                increase("replica assignment without brokers", 3, List.of(List.of())),
                Scenario.of(CREATE_PARTITIONS, "validate only", e -> {
                    var topic = e.createTopic("t", 2, Map.of());
                    e.send(increase(topicWithCount(topic, 5, null)).setValidateOnly(true));
                    e.awaitLeaders(topic, 2);
                }),
                Scenario.of(CREATE_PARTITIONS, "unknown topic, invalid topic, no topics", e -> {
                    e.send(increase(topicWithCount(e.name("none"), 2, null)));
                    e.send(increase(topicWithCount("a b", 2, null)));
                    e.send(increase());
                }),
                Scenario.of(CREATE_PARTITIONS, "one topic twice", e -> {
                    var topic = e.createTopic("t", 2, Map.of());
                    e.send(increase(topicWithCount(topic, 3, null), topicWithCount(topic, 4, null)));
                }));
    }

    private static Scenario increase(String name, int count, @Nullable List<List<Integer>> assignments) {
        return Scenario.of(CREATE_PARTITIONS, name, e -> {
            var topic = e.createTopic("t", 2, Map.of());
            e.send(increase(topicWithCount(topic, count, assignments)));
        });
    }

    private static List<Scenario> deletions() {
        var all = new ArrayList<Scenario>();
        all.add(Scenario.of(DELETE_TOPICS, "one", e -> {
            var topic = e.createTopic("t");
            e.send(deletion(e, topic));
            e.awaitDeleted(topic);
            e.send(deletion(e, topic));
        }));
        all.add(Scenario.of(DELETE_TOPICS, "unknown and invalid names", e -> {
            e.send(deletion(e, e.createTopic("t"), e.name("none"), "a b", ""));
        }));
        all.add(Scenario.of(DELETE_TOPICS, "one topic twice", e -> {
            var topic = e.createTopic("t");
            e.send(deletion(e, topic, topic));
        }));
        all.add(Scenario.of(DELETE_TOPICS, "no topics", e -> e.send(deletion(e))));
        all.add(Scenario.of(DELETE_TOPICS, "by id", e -> {
                    var topic = e.createTopic("t");
                    e.send(byId(e.id(topic), null));
                    e.awaitDeleted(topic);
                    e.send(byId(e.id(topic), null));
                })
                .since(6));
        all.add(Scenario.of(DELETE_TOPICS, "by id and name", e -> {
                    var topic = e.createTopic("t");
                    e.send(byId(e.id(topic), topic));
                })
                .since(6));
        all.add(Scenario.of(DELETE_TOPICS, "without id and name", e -> e.send(byId(Uuid.ZERO_UUID, null)))
                .since(6));
        all.add(Scenario.of(DELETE_TOPICS, "one topic by id and by name", TopicScenarios::byIdAndByName)
                .since(6));
        return all;
    }

    private static void byIdAndByName(Exchange e) throws IOException {
        var topic = e.createTopic("t");
        var request = byId(e.id(topic), null);
        request.setTopics(List.of(
                new DeleteTopicState().setTopicId(e.id(topic)).setName(null), new DeleteTopicState().setName(topic)));
        e.send(request);
    }

    private static CreatableTopic topic(String name, int partitions, int replicas) {
        return new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) replicas);
    }

    private static CreatableTopic unsized(CreatableTopic topic) {
        return topic.setNumPartitions(-1).setReplicationFactor((short) -1);
    }

    private static CreatableTopic with(CreatableTopic topic, String key, @Nullable String value) {
        topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value));
        return topic;
    }

    private static CreatableTopic assigned(CreatableTopic topic, int partition, Integer... brokers) {
        topic.assignments()
                .add(new CreatableReplicaAssignment()
                        .setPartitionIndex(partition)
                        .setBrokerIds(List.of(brokers)));
        return topic;
    }

    private static CreateTopicsRequestData creation(CreatableTopic... topics) {
        var request = new CreateTopicsRequestData().setTimeoutMs(30_000);
        for (var topic : topics) {
            request.topics().mustAdd(topic);
        }
        return request;
    }

    private static CreatePartitionsTopic topicWithCount(
            String topic, int count, @Nullable List<List<Integer>> assignments) {
        var growing = new CreatePartitionsTopic().setName(topic).setCount(count).setAssignments(null);
        if (assignments != null) {
            growing.setAssignments(assignments.stream()
                    .map(brokers -> new CreatePartitionsAssignment().setBrokerIds(brokers))
                    .toList());
        }
        return growing;
    }

    private static CreatePartitionsRequestData increase(CreatePartitionsTopic... topics) {
        var request = new CreatePartitionsRequestData().setTimeoutMs(30_000);
        for (var topic : topics) {
            request.topics().mustAdd(topic);
        }
        return request;
    }

    private static DeleteTopicsRequestData deletion(Exchange e, String... names) {
        var request = new DeleteTopicsRequestData().setTimeoutMs(30_000);
        if (!e.atLeast(6)) {
            return request.setTopicNames(List.of(names));
        }
        return request.setTopics(
                Stream.of(names).map(n -> new DeleteTopicState().setName(n)).toList());
    }

    private static DeleteTopicsRequestData byId(Uuid id, @Nullable String name) {
        return new DeleteTopicsRequestData()
                .setTimeoutMs(30_000)
                .setTopics(List.of(new DeleteTopicState().setTopicId(id).setName(name)));
    }
}
