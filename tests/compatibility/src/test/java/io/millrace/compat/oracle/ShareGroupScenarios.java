package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_ACKNOWLEDGE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_HEARTBEAT;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/** Share groups (KIP-932): membership, fetches, acknowledgements and administration. */
final class ShareGroupScenarios {
    private static final String MEMBER = "AAAAAAAAAAAAAAAAAAAAAQ";

    private ShareGroupScenarios() {}

    static List<Scenario> all() {
        return Stream.of(heartbeats(), epochs(), views(), fetches(), acknowledgements(), offsets(), ShareSequence.all())
                .flatMap(List::stream)
                .toList();
    }

    private static ShareGroupHeartbeatRequestData beat(Exchange e, int epoch) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId(e.name("g"))
                .setMemberId(MEMBER)
                .setMemberEpoch(epoch);
    }

    private static ShareGroupHeartbeatRequestData join(Exchange e) throws IOException {
        return beat(e, 0).setSubscribedTopicNames(List.of(e.createTopic("t")));
    }

    /** Sets keys of the group, and waits until they apply. */
    static void configure(Exchange e, Map<String, String> values) throws IOException {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.GROUP.id())
                .setResourceName(e.name("g"));
        values.forEach((key, value) -> resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value)));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        e.sendUnrecorded(INCREMENTAL_ALTER_CONFIGS, request);
        e.awaitMetadata();
    }

    /** Joins a group that reads from the start, and waits for the partition. Returns the epoch of the member. */
    static int member(Exchange e) throws IOException {
        configure(e, Map.of("share.auto.offset.reset", "earliest"));
        return e.sendUntil(
                        SHARE_GROUP_HEARTBEAT,
                        join(e),
                        ShareGroupHeartbeatResponseData.class,
                        r -> r.assignment() != null
                                && !r.assignment().topicPartitions().isEmpty())
                .memberEpoch();
    }

    private static List<Scenario> heartbeats() {
        return List.of(
                refused("empty group", r -> r.setGroupId("")),
                refused("empty member", r -> r.setMemberId("")),
                refused("empty rack", r -> r.setRackId("")),
                refused("topics not said", r -> r.setSubscribedTopicNames(null)),
                refused("no topics", r -> r.setSubscribedTopicNames(List.of())),
                refused("epoch that means nothing", r -> r.setMemberEpoch(-2)),
                refused("no such group", r -> r.setMemberEpoch(5)),
                refused("leaves no group", r -> r.setMemberEpoch(-1)),
                Scenario.of(SHARE_GROUP_HEARTBEAT, "fenced, unknown, leaves", e -> {
                    int epoch = member(e);
                    e.send(beat(e, epoch + 7));
                    e.send(beat(e, epoch).setMemberId("nobody"));
                    e.send(beat(e, -1).setMemberId("nobody"));
                    e.send(beat(e, -1));
                    e.send(beat(e, -1));
                }));
    }

    /** Apache Kafka adds an epoch when it has initialized the state of an existing topic, at a time of its own. */
    private static List<Scenario> epochs() {
        return List.of(
                Scenario.of(SHARE_GROUP_HEARTBEAT, "first epoch", e -> {
                    var response = (ShareGroupHeartbeatResponseData) e.sendUnrecorded(SHARE_GROUP_HEARTBEAT, join(e));
                    e.record("memberEpoch", response.memberEpoch());
                }),
                Scenario.of(SHARE_GROUP_HEARTBEAT, "epochs while members join and leave", e -> {
                    var topics = List.of(e.name("none"));
                    for (var heartbeat : List.of(
                            beat(e, 0).setSubscribedTopicNames(topics),
                            beat(e, 2),
                            beat(e, 0).setMemberId("second").setRackId("r").setSubscribedTopicNames(topics),
                            beat(e, 2),
                            beat(e, -1).setMemberId("second"),
                            beat(e, 3))) {
                        e.send(heartbeat);
                        if (heartbeat.memberEpoch() >= 0) {
                            describeGroup(e);
                        }
                    }
                }),
                Scenario.of(SHARE_GROUP_DESCRIBE, "group that an administrator has created", e -> {
                    e.sendUnrecorded(ALTER_SHARE_GROUP_OFFSETS, alter(e, e.createTopic("t"), 0, 0));
                    describeGroup(e);
                }));
    }

    private static void describeGroup(Exchange e) throws IOException {
        e.send(SHARE_GROUP_DESCRIBE, new ShareGroupDescribeRequestData().setGroupIds(List.of(e.name("g"))));
    }

    private static Scenario refused(String name, UnaryOperator<ShareGroupHeartbeatRequestData> change) {
        return Scenario.of(SHARE_GROUP_HEARTBEAT, name, e -> e.send(change.apply(join(e))));
    }

    private static List<Scenario> views() {
        return List.of(Scenario.of(SHARE_GROUP_DESCRIBE, "classic, not there, without a name", e -> {
            var classic = Membership.joinAndSync(e, e.name("classic")).group();
            e.send(new ShareGroupDescribeRequestData().setGroupIds(List.of(classic, e.name("none"), "")));
        }));
    }

    private static ShareFetchRequestData fetch(Exchange e, int epoch) throws IOException {
        return fetch(e, epoch, e.id(e.createTopic("t")), 0);
    }

    static ShareFetchRequestData fetch(Exchange e, int epoch, Uuid topic, int partition) {
        var partitions = new ShareFetchRequestData.FetchPartitionCollection();
        partitions.add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition));
        var topics = new ShareFetchRequestData.FetchTopicCollection();
        topics.add(new ShareFetchRequestData.FetchTopic().setTopicId(topic).setPartitions(partitions));
        return session(e, epoch).setTopics(topics);
    }

    private static ShareFetchRequestData session(Exchange e, int epoch) {
        return new ShareFetchRequestData()
                .setGroupId(e.name("g"))
                .setMemberId(MEMBER)
                .setShareSessionEpoch(epoch)
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setMaxRecords(100)
                .setBatchSize(100);
    }

    /** Appends records and fetches them, unrecorded. The next epoch of the session is the result. */
    private static int acquired(Exchange e, int records) throws IOException {
        member(e);
        e.append(e.createTopic("t"), 0, OracleBatches.plain(records));
        int epoch = 0;
        ShareFetchResponseData response;
        do {
            response = (ShareFetchResponseData) e.sendUnrecorded(SHARE_FETCH, fetch(e, epoch++));
        } while (epoch < 50
                && (response.responses().isEmpty()
                        || response.responses()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .acquiredRecords()
                                .isEmpty()));
        return epoch;
    }

    private static List<Scenario> fetches() {
        return List.of(
                Scenario.of(SHARE_FETCH, "no session", e -> {
                    member(e);
                    e.send(fetch(e, 5));
                    e.send(session(e, -1));
                }),
                Scenario.of(SHARE_FETCH, "wrong epoch of the session", e -> {
                    int epoch = acquired(e, 1);
                    e.send(session(e, epoch + 3));
                    e.send(session(e, epoch));
                    e.send(session(e, -1));
                    e.send(session(e, -1));
                }),
                Scenario.of(SHARE_FETCH, "unknown topic and partition", e -> {
                    member(e);
                    e.send(fetch(e, 0, new Uuid(1, 2), 0));
                    e.send(fetch(e, 0, e.id(e.createTopic("t")), 7));
                }),
                Scenario.of(SHARE_FETCH, "acknowledges before anything was fetched", e -> {
                    member(e);
                    var request = fetch(e, 0);
                    request.topics()
                            .iterator()
                            .next()
                            .partitions()
                            .iterator()
                            .next()
                            .setAcknowledgementBatches(List.of(new ShareFetchRequestData.AcknowledgementBatch()
                                    .setFirstOffset(0)
                                    .setLastOffset(0)
                                    .setAcknowledgeTypes(List.of((byte) 1))));
                    e.send(request);
                }));
    }

    private static ShareAcknowledgeRequestData acknowledge(
            Exchange e, int epoch, long first, long last, Integer... types) throws IOException {
        var partitions = new ShareAcknowledgeRequestData.AcknowledgePartitionCollection();
        partitions.add(new ShareAcknowledgeRequestData.AcknowledgePartition()
                .setPartitionIndex(0)
                .setAcknowledgementBatches(List.of(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                        .setFirstOffset(first)
                        .setLastOffset(last)
                        .setAcknowledgeTypes(
                                Stream.of(types).map(Integer::byteValue).toList()))));
        var topics = new ShareAcknowledgeRequestData.AcknowledgeTopicCollection();
        topics.add(new ShareAcknowledgeRequestData.AcknowledgeTopic()
                .setTopicId(e.id(e.createTopic("t")))
                .setPartitions(partitions));
        return new ShareAcknowledgeRequestData()
                .setGroupId(e.name("g"))
                .setMemberId(MEMBER)
                .setShareSessionEpoch(epoch)
                .setTopics(topics);
    }

    private static List<Scenario> acknowledgements() {
        return List.of(
                Scenario.of(SHARE_ACKNOWLEDGE, "no session", e -> {
                    member(e);
                    e.send(acknowledge(e, 0, 0, 0, 1));
                    e.send(acknowledge(e, 1, 0, 0, 1));
                    e.send(acknowledge(e, -1, 0, 0, 1));
                }),
                Scenario.of(SHARE_ACKNOWLEDGE, "accepts, and again", e -> {
                    int epoch = acquired(e, 4);
                    e.send(acknowledge(e, epoch, 0, 1, 1));
                    e.send(acknowledge(e, epoch + 1, 0, 1, 1));
                    e.send(acknowledge(e, epoch + 2, 2, 3, 2, 3));
                    e.send(acknowledge(e, epoch + 3, 2, 2, 1));
                    e.send(acknowledge(e, epoch + 4, 10, 12, 1));
                }),
                Scenario.of(SHARE_ACKNOWLEDGE, "malformed", e -> {
                    int epoch = acquired(e, 4);
                    e.send(acknowledge(e, epoch, 1, 0, 1));
                    e.send(acknowledge(e, epoch + 1, 0, 2, 1, 1));
                    e.send(acknowledge(e, epoch + 2, 0, 0, 9));
                    e.send(acknowledge(e, epoch + 3, 0, 0));
                    e.send(acknowledge(e, -1, 0, 0, 1));
                }));
    }

    private static AlterShareGroupOffsetsRequestData alter(Exchange e, String topic, int partition, long offset) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(e.name("g"));
        request.topics()
                .add(new AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition()
                                .setPartitionIndex(partition)
                                .setStartOffset(offset))));
        return request;
    }

    private static DescribeShareGroupOffsetsRequestData describe(String group, String topic, Integer... partitions) {
        return new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(new DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(topic)
                                .setPartitions(List.of(partitions))))));
    }

    private static DeleteShareGroupOffsetsRequestData delete(Exchange e, String topic) {
        return new DeleteShareGroupOffsetsRequestData()
                .setGroupId(e.name("g"))
                .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic)));
    }

    private static List<Scenario> offsets() {
        return List.of(
                Scenario.of(DESCRIBE_SHARE_GROUP_OFFSETS, "not there", e -> {
                    e.send(describe(e.name("g"), e.createTopic("t"), 0));
                    e.send(describe(e.name("g"), e.name("none"), 0));
                    e.send(new DescribeShareGroupOffsetsRequestData()
                            .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                                    .setGroupId(e.name("g"))
                                    .setTopics(null))));
                }),
                Scenario.of(ALTER_SHARE_GROUP_OFFSETS, "sets and describes", e -> {
                    e.append(e.createTopic("t"), 0, OracleBatches.plain(5));
                    e.send(alter(e, e.createTopic("t"), 0, 2));
                    e.send(DESCRIBE_SHARE_GROUP_OFFSETS, describe(e.name("g"), e.createTopic("t"), 0));
                    e.send(alter(e, e.createTopic("t"), 9, 2));
                    e.send(alter(e, e.name("none"), 0, 2));
                    e.send(alter(e, e.createTopic("t"), 0, 2).setGroupId(""));
                }),
                Scenario.of(ALTER_SHARE_GROUP_OFFSETS, "group with a member", e -> {
                    member(e);
                    e.send(alter(e, e.createTopic("t"), 0, 2));
                }),
                Scenario.of(DELETE_SHARE_GROUP_OFFSETS, "deletes, and again", e -> {
                    e.send(delete(e, e.createTopic("t")));
                    e.sendUnrecorded(ALTER_SHARE_GROUP_OFFSETS, alter(e, e.createTopic("t"), 0, 2));
                    e.send(delete(e, e.name("none")));
                    e.send(delete(e, e.createTopic("t")));
                    e.send(delete(e, e.createTopic("t")));
                    e.send(delete(e, e.createTopic("t")).setGroupId(""));
                }),
                Scenario.of(DELETE_SHARE_GROUP_OFFSETS, "group with a member", e -> {
                    member(e);
                    e.send(delete(e, e.createTopic("t")));
                }));
    }
}
