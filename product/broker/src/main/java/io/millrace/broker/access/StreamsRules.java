package io.millrace.broker.access;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Access rules of requests for streams groups. The handler of heartbeats checks who may create internal topics. */
final class StreamsRules {
    private StreamsRules() {}

    static void addTo(AccessRules rules) {
        rules.add(
                StreamsGroupHeartbeatRequestData.class,
                StreamsGroupHeartbeatResponseData.class,
                StreamsRules::heartbeat);
        rules.add(
                StreamsGroupDescribeRequestData.class, StreamsGroupDescribeResponseData.class, StreamsRules::describe);
        rules.addForMembers(StreamsGroupTopologyDescriptionUpdateRequestData.class, request -> request.groupId());
    }

    private static Restriction<StreamsGroupHeartbeatResponseData> heartbeat(
            Caller caller, StreamsGroupHeartbeatRequestData request) {
        caller.requireGroup(AclOperation.READ, request.groupId());
        StreamsGroupHeartbeatRequestData.@Nullable Topology topology = request.topology();
        return topology == null
                        || topology.subtopologies().stream()
                                .flatMap(StreamsRules::topics)
                                .distinct()
                                .allMatch(name -> caller.permitsTopic(AclOperation.DESCRIBE, name))
                ? Restriction.none()
                : Restriction.answer(
                        new StreamsGroupHeartbeatResponseData().setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
    }

    private static Stream<String> topics(StreamsGroupHeartbeatRequestData.Subtopology subtopology) {
        return Stream.of(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSinkTopics().stream(),
                        subtopology.repartitionSourceTopics().stream()
                                .map(StreamsGroupHeartbeatRequestData.TopicInfo::name),
                        subtopology.stateChangelogTopics().stream()
                                .map(StreamsGroupHeartbeatRequestData.TopicInfo::name))
                .flatMap(names -> names);
    }

    private static Restriction<StreamsGroupDescribeResponseData> describe(
            Caller caller, StreamsGroupDescribeRequestData request) {
        List<String> refused =
                GroupRules.removeRefused(caller, AclOperation.DESCRIBE, request.groupIds(), request::setGroupIds);
        return Restriction.complete(response -> {
            List<DescribedGroup> groups = new ArrayList<>();
            response.groups().forEach(group -> groups.add(visible(caller, group)));
            refused.forEach(id -> groups.add(
                    new DescribedGroup().setGroupId(id).setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())));
            response.setGroups(groups);
        });
    }

    private static DescribedGroup visible(Caller caller, DescribedGroup group) {
        StreamsGroupDescribeResponseData.@Nullable Topology topology = group.topology();
        @Nullable
        List<StreamsGroupDescribeResponseData.Subtopology> subtopologies =
                topology == null ? null : topology.subtopologies();
        boolean areTopicsVisible = subtopologies == null
                || subtopologies.stream()
                        .flatMap(StreamsRules::topics)
                        .distinct()
                        .allMatch(name -> caller.allowsTopic(AclOperation.DESCRIBE, name));
        return areTopicsVisible
                ? group.setAuthorizedOperations(
                        caller.access().allowedOf(group.authorizedOperations(), ResourceType.GROUP, group.groupId()))
                : new DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage(
                                "The group has described topic(s) that the client is not authorized to describe.");
    }

    private static Stream<String> topics(StreamsGroupDescribeResponseData.Subtopology subtopology) {
        return Stream.of(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSinkTopics().stream(),
                        subtopology.repartitionSourceTopics().stream()
                                .map(StreamsGroupDescribeResponseData.TopicInfo::name),
                        subtopology.stateChangelogTopics().stream()
                                .map(StreamsGroupDescribeResponseData.TopicInfo::name))
                .flatMap(names -> names);
    }
}
