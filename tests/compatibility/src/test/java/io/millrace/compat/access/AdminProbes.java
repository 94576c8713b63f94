package io.millrace.compat.access;

import static io.millrace.compat.access.Probe.TOPICS;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Requests about topics, configurations and the cluster. */
final class AdminProbes {
    private static final byte TOPIC = 2;
    private static final byte GROUP = 32;
    private static final byte BROKER = 4;
    private static final byte LITERAL = 3;
    private static final int UNKNOWN_BROKER = 99;

    private record Resource(byte type, String name) {}

    private static final List<Resource> RESOURCES = List.of(
            new Resource(TOPIC, "a-1"),
            new Resource(TOPIC, "a-0"),
            new Resource(TOPIC, "b-1"),
            new Resource(TOPIC, "b-0"),
            new Resource(GROUP, "a-g"),
            new Resource(GROUP, "b-g"),
            new Resource(BROKER, "0"));

    private AdminProbes() {}

    static List<Probe> all() {
        return Stream.of(topics(), configurations(), replicas(), users(), cluster(), acls())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Probe> topics() {
        return List.of(
                Probe.of(ApiKeys.METADATA, "all topics", (_, version) -> metadata(version, null)),
                Probe.of(
                        ApiKeys.METADATA,
                        (_, version) -> metadata(
                                version,
                                TOPICS.stream()
                                        .map(topic -> new MetadataRequestData.MetadataRequestTopic().setName(topic))
                                        .toList())),
                Probe.of(
                                ApiKeys.METADATA,
                                "by id",
                                (broker, version) -> metadata(
                                        version,
                                        TOPICS.stream()
                                                .map(topic -> new MetadataRequestData.MetadataRequestTopic()
                                                        .setName(null)
                                                        .setTopicId(broker.id(topic)))
                                                .toList()))
                        .since(12),
                Probe.of(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        (_, _) -> new DescribeTopicPartitionsRequestData()
                                .setTopics(TOPICS.stream()
                                        .map(topic ->
                                                new DescribeTopicPartitionsRequestData.TopicRequest().setName(topic))
                                        .toList())),
                Probe.of(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, "all", (_, _) -> new DescribeTopicPartitionsRequestData()),
                Probe.of(ApiKeys.CREATE_TOPICS, (_, _) -> createTopics()),
                Probe.of(ApiKeys.DELETE_TOPICS, (_, version) -> deleteTopics(version)),
                Probe.of(
                                ApiKeys.DELETE_TOPICS,
                                "by unknown id",
                                (_, _) -> new DeleteTopicsRequestData()
                                        .setTimeoutMs(10_000)
                                        .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState()
                                                .setName(null)
                                                .setTopicId(new Uuid(8, 8)))))
                        .since(6),
                Probe.of(
                        ApiKeys.CREATE_PARTITIONS,
                        (_, _) -> new CreatePartitionsRequestData()
                                .setTimeoutMs(10_000)
                                .setValidateOnly(true)
                                .setTopics(
                                        new CreatePartitionsRequestData.CreatePartitionsTopicCollection(TOPICS.stream()
                                                .map(topic -> new CreatePartitionsRequestData.CreatePartitionsTopic()
                                                        .setName(topic)
                                                        .setCount(2)
                                                        .setAssignments(null))
                                                .iterator()))));
    }

    private static List<Probe> configurations() {
        return List.of(
                Probe.of(
                        ApiKeys.DESCRIBE_CONFIGS,
                        (_, _) -> new DescribeConfigsRequestData()
                                .setResources(RESOURCES.stream()
                                        .map(resource -> new DescribeConfigsRequestData.DescribeConfigsResource()
                                                .setResourceType(resource.type)
                                                .setResourceName(resource.name)
                                                .setConfigurationKeys(List.of("retention.ms")))
                                        .toList())),
                Probe.of(
                        ApiKeys.ALTER_CONFIGS,
                        (_, _) -> new AlterConfigsRequestData()
                                .setValidateOnly(true)
                                .setResources(
                                        new AlterConfigsRequestData.AlterConfigsResourceCollection(RESOURCES.stream()
                                                .map(resource -> new AlterConfigsRequestData.AlterConfigsResource()
                                                        .setResourceType(resource.type)
                                                        .setResourceName(resource.name))
                                                .iterator()))),
                Probe.of(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        (_, _) -> new IncrementalAlterConfigsRequestData()
                                .setValidateOnly(true)
                                .setResources(new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection(
                                        RESOURCES.stream()
                                                .map(resource ->
                                                        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                                                .setResourceType(resource.type)
                                                                .setResourceName(resource.name))
                                                .iterator()))),
                Probe.of(ApiKeys.LIST_CONFIG_RESOURCES, (_, _) -> new ListConfigResourcesRequestData()));
    }

    private static List<Probe> replicas() {
        return List.of(
                Probe.of(ApiKeys.DESCRIBE_LOG_DIRS, (_, _) -> new DescribeLogDirsRequestData().setTopics(null)),
                Probe.of(ApiKeys.ALTER_REPLICA_LOG_DIRS, (_, _) -> moveReplicas()),
                Probe.of(ApiKeys.ELECT_LEADERS, (_, _) -> electLeaders()),
                Probe.of(
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        (_, _) -> new AlterPartitionReassignmentsRequestData()
                                .setTimeoutMs(10_000)
                                .setTopics(TOPICS.stream()
                                        .map(topic -> new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                                                .setName(topic)
                                                .setPartitions(List.of(
                                                        new AlterPartitionReassignmentsRequestData
                                                                        .ReassignablePartition()
                                                                .setReplicas(null))))
                                        .toList())),
                Probe.of(
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        (_, _) -> new ListPartitionReassignmentsRequestData()
                                .setTimeoutMs(10_000)
                                .setTopics(null)));
    }

    private static List<Probe> users() {
        return List.of(
                Probe.of(ApiKeys.DESCRIBE_CLIENT_QUOTAS, (_, _) -> new DescribeClientQuotasRequestData()),
                Probe.of(ApiKeys.ALTER_CLIENT_QUOTAS, (_, _) -> alterQuota()),
                Probe.of(
                        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        (_, _) -> new DescribeUserScramCredentialsRequestData()
                                .setUsers(List.of(
                                        new DescribeUserScramCredentialsRequestData.UserName().setName("none")))),
                Probe.of(
                        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                        (_, _) -> new AlterUserScramCredentialsRequestData()
                                .setDeletions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                        .setName("none")
                                        .setMechanism((byte) 1)))));
    }

    private static List<Probe> cluster() {
        return List.of(
                Probe.of(
                        ApiKeys.DESCRIBE_QUORUM,
                        (_, _) -> new DescribeQuorumRequestData()
                                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                                        .setTopicName("__cluster_metadata")
                                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()))))),
                Probe.of(ApiKeys.UPDATE_FEATURES, (_, version) -> updateFeatures(version)),
                Probe.of(
                        ApiKeys.DESCRIBE_CLUSTER,
                        (_, _) -> new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true)),
                Probe.of(
                        ApiKeys.UNREGISTER_BROKER,
                        (_, _) -> new UnregisterBrokerRequestData().setBrokerId(UNKNOWN_BROKER)),
                Probe.of(
                        ApiKeys.UNREGISTER_CONTROLLER,
                        (_, _) -> new UnregisterControllerRequestData().setControllerId(UNKNOWN_BROKER)),
                Probe.of(
                        ApiKeys.ADD_RAFT_VOTER,
                        (_, _) -> new AddRaftVoterRequestData()
                                .setClusterId("other")
                                .setVoterId(UNKNOWN_BROKER)),
                Probe.of(
                        ApiKeys.REMOVE_RAFT_VOTER,
                        (_, _) -> new RemoveRaftVoterRequestData()
                                .setClusterId("other")
                                .setVoterId(UNKNOWN_BROKER)));
    }

    private static List<Probe> acls() {
        return List.of(
                Probe.of(
                        ApiKeys.DESCRIBE_ACLS,
                        (_, _) -> new DescribeAclsRequestData()
                                .setResourceTypeFilter(TOPIC)
                                .setResourceNameFilter("none")
                                .setPatternTypeFilter(LITERAL)
                                .setOperation((byte) 1)
                                .setPermissionType((byte) 1)),
                Probe.of(
                        ApiKeys.CREATE_ACLS,
                        (_, _) -> new CreateAclsRequestData()
                                .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                                        .setResourceType(TOPIC)
                                        .setResourceName("created")
                                        .setResourcePatternType(LITERAL)
                                        .setPrincipal("User:none")
                                        .setHost("*")
                                        .setOperation((byte) 3)
                                        .setPermissionType((byte) 3)))),
                Probe.of(
                        ApiKeys.DELETE_ACLS,
                        (_, _) -> new DeleteAclsRequestData()
                                .setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter()
                                        .setResourceTypeFilter(TOPIC)
                                        .setResourceNameFilter("none")
                                        .setPatternTypeFilter(LITERAL)
                                        .setOperation((byte) 1)
                                        .setPermissionType((byte) 1)))));
    }

    private static ApiMessage metadata(short version, @Nullable List<MetadataRequestData.MetadataRequestTopic> topics) {
        return new MetadataRequestData()
                .setTopics(version == 0 && topics == null ? List.of() : topics)
                .setAllowAutoTopicCreation(version < 4)
                .setIncludeClusterAuthorizedOperations(version >= 8 && version <= 10)
                .setIncludeTopicAuthorizedOperations(version >= 8);
    }

    private static ApiMessage createTopics() {
        var topics = new CreateTopicsRequestData.CreatableTopicCollection();
        TOPICS.forEach(topic -> topics.mustAdd(new CreateTopicsRequestData.CreatableTopic()
                .setName(topic)
                .setNumPartitions(1)
                .setReplicationFactor((short) 1)));
        return new CreateTopicsRequestData()
                .setTimeoutMs(10_000)
                .setValidateOnly(true)
                .setTopics(topics);
    }

    private static ApiMessage deleteTopics(short version) {
        var names = List.of("a-0", "b-0");
        var request = new DeleteTopicsRequestData().setTimeoutMs(10_000);
        return version < 6
                ? request.setTopicNames(names)
                : request.setTopics(names.stream()
                        .map(name -> new DeleteTopicsRequestData.DeleteTopicState().setName(name))
                        .toList());
    }

    static ApiMessage deletion(List<String> topics, AccessBroker broker) {
        return new DeleteTopicsRequestData()
                .setTimeoutMs(10_000)
                .setTopics(topics.stream()
                        .map(topic -> new DeleteTopicsRequestData.DeleteTopicState()
                                .setName(null)
                                .setTopicId(broker.id(topic)))
                        .toList());
    }

    private static ApiMessage alterQuota() {
        return new AlterClientQuotasRequestData()
                .setValidateOnly(true)
                .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                        .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                .setEntityType("user")
                                .setEntityName("none")))
                        .setOps(List.of(new AlterClientQuotasRequestData.OpData()
                                .setKey("producer_byte_rate")
                                .setValue(1)))));
    }

    private static ApiMessage moveReplicas() {
        var topics = new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopicCollection();
        topics.mustAdd(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                .setName("a-0")
                .setPartitions(List.of(0)));
        var directories = new AlterReplicaLogDirsRequestData.AlterReplicaLogDirCollection();
        directories.mustAdd(new AlterReplicaLogDirsRequestData.AlterReplicaLogDir()
                .setPath("/none")
                .setTopics(topics));
        return new AlterReplicaLogDirsRequestData().setDirs(directories);
    }

    private static ApiMessage electLeaders() {
        var topics = new ElectLeadersRequestData.TopicPartitionsCollection();
        TOPICS.forEach(topic -> topics.mustAdd(
                new ElectLeadersRequestData.TopicPartitions().setTopic(topic).setPartitions(List.of(0))));
        return new ElectLeadersRequestData().setTimeoutMs(10_000).setTopicPartitions(topics);
    }

    private static ApiMessage updateFeatures(short version) {
        var features = new UpdateFeaturesRequestData.FeatureUpdateKeyCollection();
        features.mustAdd(new UpdateFeaturesRequestData.FeatureUpdateKey()
                .setFeature("none")
                .setMaxVersionLevel((short) 1));
        return new UpdateFeaturesRequestData().setValidateOnly(version > 0).setFeatureUpdates(features);
    }
}
