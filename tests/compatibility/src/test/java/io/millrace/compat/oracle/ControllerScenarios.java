package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_QUORUM;
import static org.apache.kafka.common.protocol.ApiKeys.ELECT_LEADERS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.REMOVE_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.UNREGISTER_BROKER;
import static org.apache.kafka.common.protocol.ApiKeys.UPDATE_FEATURES;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Requests to the controller that a cluster of one node can answer: elections, reassignments, quorum and features. */
final class ControllerScenarios {
    private ControllerScenarios() {}

    static List<Scenario> all() {
        return Stream.of(elections(), reassignments(), reassignmentLists(), quorum(), features())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Scenario> elections() {
        return List.of(
                election("preferred leader is already the leader", 0, 0, 1),
                election("unclean election with an available leader", 1, 0).since(1),
                election("unknown partitions", 0, 0, 9, -1),
                election("unclean election of an unknown partition", 1, 9).since(1),
                election("no partitions", 0),
                election("unknown election type", 7, 0, 9).since(1),
                Scenario.of(ELECT_LEADERS, "unknown topic", e -> {
                    e.send(election(0, e.name("none"), 0, 1));
                    e.send(election(0, "", 0));
                }),
                Scenario.of(ELECT_LEADERS, "one partition twice", e -> {
                    e.send(election(0, e.createTopic("t"), 0, 0));
                }),
                Scenario.of(
                        ELECT_LEADERS, "no topics", e -> e.send(new ElectLeadersRequestData().setTimeoutMs(30_000))));
    }

    private static Scenario election(String name, int type, Integer... partitions) {
        return Scenario.of(
                ELECT_LEADERS, name, e -> e.send(election(type, e.createTopic("t", 2, Map.of()), partitions)));
    }

    private static ElectLeadersRequestData election(int type, String topic, Integer... partitions) {
        var request = new ElectLeadersRequestData().setElectionType((byte) type).setTimeoutMs(30_000);
        request.topicPartitions().add(new TopicPartitions().setTopic(topic).setPartitions(List.of(partitions)));
        return request;
    }

    private static List<Scenario> reassignments() {
        return List.of(
                reassignment("to the current replicas", List.of(0)),
                reassignment("to an unknown broker", List.of(9)),
                reassignment("to an existing and an unknown broker", List.of(0, 9)),
                reassignment("to a negative broker", List.of(-1)),
                reassignment("to one broker twice", List.of(0, 0)),
                reassignment("to no brokers", List.of()),
                reassignment("cancelled", null),
                Scenario.of(ALTER_PARTITION_REASSIGNMENTS, "replication factor change that is not allowed", e -> {
                            var topic = e.createTopic("t");
                            e.send(reassignment(topic, 0, List.of(0, 9)).setAllowReplicationFactorChange(false));
                            e.send(reassignment(topic, 0, List.of()).setAllowReplicationFactorChange(false));
                            e.send(reassignment(topic, 0, List.of(0)).setAllowReplicationFactorChange(false));
                            e.send(reassignment(topic, 0, null).setAllowReplicationFactorChange(false));
                        })
                        .since(1),
                Scenario.of(ALTER_PARTITION_REASSIGNMENTS, "unknown partitions and topics", e -> {
                    var topic = e.createTopic("t");
                    e.send(reassignment(topic, 7, List.of(0)));
                    e.send(reassignment(topic, -1, List.of(0)));
                    e.send(reassignment(topic, 7, null));
                    e.send(reassignment(e.name("none"), 0, List.of(0)));
                    e.send(reassignment(e.name("none"), 0, null));
                    e.send(reassignment("", 0, null));
                }),
                Scenario.of(ALTER_PARTITION_REASSIGNMENTS, "valid and invalid partitions", e -> {
                    var topic = e.createTopic("t", 2, Map.of());
                    var request = reassignment(topic, 0, List.of(0));
                    request.topics().getFirst().partitions().add(partition(1, List.of(5)));
                    request.topics().add(topic(e.name("none"), partition(0, List.of(0))));
                    e.send(request);
                }),
                Scenario.of(ALTER_PARTITION_REASSIGNMENTS, "no topics", e -> {
                    e.send(new AlterPartitionReassignmentsRequestData().setTimeoutMs(30_000));
                }));
    }

    private static Scenario reassignment(String name, @Nullable List<Integer> replicas) {
        return Scenario.of(
                ALTER_PARTITION_REASSIGNMENTS, name, e -> e.send(reassignment(e.createTopic("t"), 0, replicas)));
    }

    private static AlterPartitionReassignmentsRequestData reassignment(
            String topic, int index, @Nullable List<Integer> replicas) {
        var request = new AlterPartitionReassignmentsRequestData().setTimeoutMs(30_000);
        request.topics().add(topic(topic, partition(index, replicas)));
        return request;
    }

    private static ReassignableTopic topic(String name, ReassignablePartition partition) {
        var topic = new ReassignableTopic().setName(name);
        topic.partitions().add(partition);
        return topic;
    }

    private static ReassignablePartition partition(int index, @Nullable List<Integer> replicas) {
        return new ReassignablePartition().setPartitionIndex(index).setReplicas(replicas);
    }

    private static List<Scenario> reassignmentLists() {
        return List.of(
                Scenario.of(LIST_PARTITION_REASSIGNMENTS, "all topics", e -> {
                    e.send(new ListPartitionReassignmentsRequestData().setTopics(null));
                }),
                Scenario.of(LIST_PARTITION_REASSIGNMENTS, "existing and unknown partitions", e -> {
                    var known = new ListPartitionReassignmentsTopics()
                            .setName(e.createTopic("t"))
                            .setPartitionIndexes(List.of(0, 7, -1));
                    var unknown = new ListPartitionReassignmentsTopics()
                            .setName(e.name("none"))
                            .setPartitionIndexes(List.of(0));
                    e.send(new ListPartitionReassignmentsRequestData().setTopics(List.of(known, unknown)));
                }),
                Scenario.of(LIST_PARTITION_REASSIGNMENTS, "no topics", e -> {
                    e.send(new ListPartitionReassignmentsRequestData().setTopics(List.of()));
                }));
    }

    private static List<Scenario> quorum() {
        return List.of(
                Scenario.of(UNREGISTER_BROKER, "unknown broker", e -> {
                    e.send(new UnregisterBrokerRequestData().setBrokerId(99));
                    e.send(new UnregisterBrokerRequestData().setBrokerId(-1));
                }),
                Scenario.of(DESCRIBE_QUORUM, "topics without a quorum", e -> {
                    e.send(quorum(e.createTopic("t"), 0));
                    e.send(quorum(e.name("none"), 0, 1));
                    e.send(quorum("__cluster_metadata", 1));
                    e.send(quorum("__cluster_metadata", 0, 1));
                    e.send(new DescribeQuorumRequestData());
                }),
                Scenario.of(REMOVE_RAFT_VOTER, "wrong cluster id", e -> {
                    e.send(new RemoveRaftVoterRequestData()
                            .setClusterId("AAAAAAAAAAAAAAAAAAAAAQ")
                            .setVoterId(99));
                }),
                Scenario.of(ADD_RAFT_VOTER, "wrong cluster id, no address", e -> {
                    var request = new AddRaftVoterRequestData()
                            .setClusterId(null)
                            .setTimeoutMs(1000)
                            .setVoterId(99)
                            .setVoterDirectoryId(new Uuid(1, 1));
                    e.send(request.duplicate().setClusterId("AAAAAAAAAAAAAAAAAAAAAQ"));
                    e.send(request);
                }));
    }

    private static List<Scenario> features() {
        return List.of(
                features("unknown feature", update("no.such.feature", 1)),
                features("unknown feature at level 0", update("no.such.feature", 0)),
                features("unknown feature at a negative level", update("no.such.feature", -1)),
                features("no features"),
                features("unknown upgrade type", update("no.such.feature", 1).setUpgradeType((byte) 9))
                        .since(1),
                Scenario.of(UPDATE_FEATURES, "unknown feature, validate only", e -> {
                            e.send(features(e, update("no.such.feature", 1)).setValidateOnly(true));
                        })
                        .since(1),
                Scenario.of(UPDATE_FEATURES, "transaction.version at all levels, validate only", e -> {
                            for (int level = -1; level <= 3; level++) {
                                for (byte upgradeType = 1; upgradeType <= 3; upgradeType++) {
                                    e.send(features(
                                                    e,
                                                    update("transaction.version", level)
                                                            .setUpgradeType(upgradeType))
                                            .setValidateOnly(true));
                                }
                            }
                        })
                        .since(1),
                Scenario.of(UPDATE_FEATURES, "other features at all levels, validate only", e -> {
                            for (String feature :
                                    List.of("group.version", "share.version", "eligible.leader.replicas.version")) {
                                for (int level = -1; level <= 3; level++) {
                                    for (byte upgradeType = 1; upgradeType <= 3; upgradeType++) {
                                        e.send(features(
                                                        e,
                                                        update(feature, level).setUpgradeType(upgradeType))
                                                .setValidateOnly(true));
                                    }
                                }
                            }
                            for (int level : new int[] {0, 6, 33, 34}) {
                                e.send(features(
                                                e,
                                                update("metadata.version", level)
                                                        .setUpgradeType((byte) 2))
                                        .setValidateOnly(true));
                            }
                        })
                        .since(1),
                Scenario.of(UPDATE_FEATURES, "transaction.version downgraded and upgraded", e -> {
                            e.send(features(e, update("transaction.version", 1).setUpgradeType((byte) 2)));
                            recordFeatureLevels(e);
                            e.send(features(e, update("transaction.version", 0).setUpgradeType((byte) 3)));
                            recordFeatureLevels(e);
                            e.send(features(e, update("transaction.version", 2)));
                            recordFeatureLevels(e);
                        })
                        .since(1));
    }

    /** Records the levels in ApiVersions. */
    private static void recordFeatureLevels(Exchange e) throws IOException {
        e.awaitMetadata();
        var response = (ApiVersionsResponseData) e.sendUnrecorded(
                ApiKeys.API_VERSIONS,
                new ApiVersionsRequestData().setClientSoftwareName("x").setClientSoftwareVersion("1"));
        var feature = response.finalizedFeatures().find("transaction.version");
        e.record("level", feature == null ? -1 : feature.maxVersionLevel());
        var supported = response.supportedFeatures().find("transaction.version");
        e.record("oldest", supported == null ? -1 : supported.minVersion());
        e.record("latest", supported == null ? -1 : supported.maxVersion());
    }

    private static DescribeQuorumRequestData quorum(String topic, Integer... partitions) {
        var request = new DescribeQuorumRequestData();
        request.topics()
                .add(new DescribeQuorumRequestData.TopicData()
                        .setTopicName(topic)
                        .setPartitions(Arrays.stream(partitions)
                                .map(p -> new DescribeQuorumRequestData.PartitionData().setPartitionIndex(p))
                                .toList()));
        return request;
    }

    private static Scenario features(String name, FeatureUpdateKey... updates) {
        return Scenario.of(UPDATE_FEATURES, name, e -> e.send(features(e, updates)));
    }

    private static UpdateFeaturesRequestData features(Exchange e, FeatureUpdateKey... updates) {
        var request = new UpdateFeaturesRequestData().setTimeoutMs(30_000);
        for (var update : updates) {
            var copy = update.duplicate();
            request.featureUpdates().add(e.atLeast(1) ? copy : copy.setUpgradeType((byte) 1));
        }
        return request;
    }

    private static FeatureUpdateKey update(String feature, int level) {
        return new FeatureUpdateKey().setFeature(feature).setMaxVersionLevel((short) level);
    }
}
