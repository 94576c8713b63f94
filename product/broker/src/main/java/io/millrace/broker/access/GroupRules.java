package io.millrace.broker.access;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Access rules of requests for groups and their members. */
final class GroupRules {
    private static final short REFUSED = Errors.GROUP_AUTHORIZATION_FAILED.code();

    private static final short FIRST_SYNC_VERSION_WITH_PROTOCOL = 5;

    private GroupRules() {}

    static void addTo(AccessRules rules) {
        rules.addForMembers(JoinGroupRequestData.class, JoinGroupRequestData::groupId);
        rules.add(SyncGroupRequestData.class, SyncGroupResponseData.class, GroupRules::sync);
        rules.addForMembers(HeartbeatRequestData.class, HeartbeatRequestData::groupId);
        rules.addForMembers(LeaveGroupRequestData.class, LeaveGroupRequestData::groupId);
        rules.add(
                ConsumerGroupHeartbeatRequestData.class,
                ConsumerGroupHeartbeatResponseData.class,
                GroupRules::consumerHeartbeat);
        rules.add(
                ConsumerGroupDescribeRequestData.class,
                ConsumerGroupDescribeResponseData.class,
                GroupRules::describeConsumerGroups);
        rules.add(DescribeGroupsRequestData.class, DescribeGroupsResponseData.class, GroupRules::describe);
        rules.add(ListGroupsRequestData.class, ListGroupsResponseData.class, GroupRules::list);
        rules.add(DeleteGroupsRequestData.class, DeleteGroupsResponseData.class, GroupRules::delete);
    }

    /** As in Kafka, a request without the protocol is invalid, whoever sends it. */
    private static Restriction<SyncGroupResponseData> sync(Caller caller, SyncGroupRequestData request) {
        boolean isValid = caller.version() < FIRST_SYNC_VERSION_WITH_PROTOCOL
                || (request.protocolType() != null && request.protocolName() != null);
        if (isValid) {
            caller.requireGroup(AclOperation.READ, request.groupId());
        }
        return Restriction.none();
    }

    private static Restriction<ConsumerGroupHeartbeatResponseData> consumerHeartbeat(
            Caller caller, ConsumerGroupHeartbeatRequestData request) {
        caller.requireGroup(AclOperation.READ, request.groupId());
        @Nullable List<String> topics = request.subscribedTopicNames();
        return topics == null || topics.stream().allMatch(name -> caller.permitsTopic(AclOperation.DESCRIBE, name))
                ? Restriction.none()
                : Restriction.answer(new ConsumerGroupHeartbeatResponseData()
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
    }

    /** Returns the groups for which the client lacks a permission, and passes on the others. */
    static List<String> removeRefused(
            Caller caller, AclOperation operation, List<String> groups, Consumer<List<String>> setAllowed) {
        List<String> allowed = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        groups.forEach(group -> (caller.permitsGroup(operation, group) ? allowed : refused).add(group));
        setAllowed.accept(allowed);
        return refused;
    }

    private static Restriction<ConsumerGroupDescribeResponseData> describeConsumerGroups(
            Caller caller, ConsumerGroupDescribeRequestData request) {
        List<String> refused = removeRefused(caller, AclOperation.DESCRIBE, request.groupIds(), request::setGroupIds);
        return Restriction.complete(response -> {
            List<ConsumerGroupDescribeResponseData.DescribedGroup> groups = new ArrayList<>();
            response.groups().forEach(group -> groups.add(visible(caller, group)));
            refused.forEach(id -> groups.add(new ConsumerGroupDescribeResponseData.DescribedGroup()
                    .setGroupId(id)
                    .setErrorCode(REFUSED)));
            response.setGroups(groups);
        });
    }

    private static ConsumerGroupDescribeResponseData.DescribedGroup visible(
            Caller caller, ConsumerGroupDescribeResponseData.DescribedGroup group) {
        boolean areTopicsVisible = group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName)
                .distinct()
                .allMatch(name -> caller.allowsTopic(AclOperation.DESCRIBE, name));
        return areTopicsVisible
                ? group.setAuthorizedOperations(
                        caller.access().allowedOf(group.authorizedOperations(), ResourceType.GROUP, group.groupId()))
                : new ConsumerGroupDescribeResponseData.DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                        .setErrorMessage(
                                "The group has described topic(s) that the client is not authorized to describe.");
    }

    private static Restriction<DescribeGroupsResponseData> describe(Caller caller, DescribeGroupsRequestData request) {
        List<String> refused = removeRefused(caller, AclOperation.DESCRIBE, request.groups(), request::setGroups);
        return Restriction.complete(response -> {
            List<DescribeGroupsResponseData.DescribedGroup> groups = new ArrayList<>(response.groups());
            groups.forEach(group -> group.setAuthorizedOperations(
                    caller.access().allowedOf(group.authorizedOperations(), ResourceType.GROUP, group.groupId())));
            refused.forEach(id -> groups.add(DescribeGroupsResponse.groupError(id, Errors.GROUP_AUTHORIZATION_FAILED)));
            response.setGroups(groups);
        });
    }

    private static Restriction<ListGroupsResponseData> list(Caller caller, ListGroupsRequestData request) {
        return caller.access().allowsOnCluster(AclOperation.DESCRIBE)
                ? Restriction.none()
                : Restriction.complete(response -> response.setGroups(response.groups().stream()
                        .filter(group -> caller.allowsGroup(AclOperation.DESCRIBE, group.groupId()))
                        .toList()));
    }

    private static Restriction<DeleteGroupsResponseData> delete(Caller caller, DeleteGroupsRequestData request) {
        List<String> refused =
                removeRefused(caller, AclOperation.DELETE, request.groupsNames(), request::setGroupsNames);
        return Restriction.complete(response -> refused.stream()
                .distinct()
                .forEach(id -> response.results()
                        .add(new DeletableGroupResult().setGroupId(id).setErrorCode(REFUSED))));
    }
}
