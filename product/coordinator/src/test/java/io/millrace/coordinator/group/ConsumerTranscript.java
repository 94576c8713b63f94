package io.millrace.coordinator.group;

import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.CurrentAssignmentValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a {@link Transcript} that consumers with the consumer protocol send (KIP-848), and the text for the
 * records of their groups.
 *
 * <pre>
 * consumer-heartbeat a topics=t,u [regex=t.*] [instance=i] [rack=r] [assignor=range] [v=1]   joins with all fields
 * consumer-heartbeat a [epoch=n] [topics=..] [owned=t-0,t-1 | owned=assigned] ...            sends only these fields
 * describe-consumer g                                                                        ConsumerGroupDescribe
 * </pre>
 *
 * Epoch -1 leaves the group, epoch -2 leaves it temporarily.
 */
final class ConsumerTranscript {
    private final GroupCoordinator coordinator;
    private final SimulatedTopics topics;
    private final BiConsumer<String, String> responses;
    /** The member epoch from the last response, by group and member. */
    private final Map<String, Integer> epochs = new HashMap<>();
    /** The assignment from the last response that had one, by group and member. */
    private final Map<String, String> assignments = new HashMap<>();

    /** @param responses receives the request and its response as text */
    ConsumerTranscript(GroupCoordinator coordinator, SimulatedTopics topics, BiConsumer<String, String> responses) {
        this.coordinator = coordinator;
        this.topics = topics;
        this.responses = responses;
    }

    void heartbeat(String client, Map<String, String> options) {
        String group = options.getOrDefault("group", "g").replace("''", "");
        String member = group + client;
        int epoch =
                options.containsKey("epoch") ? Integer.parseInt(options.get("epoch")) : epochs.getOrDefault(member, 0);
        ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(options.getOrDefault("member", client))
                .setMemberEpoch(epoch)
                .setInstanceId(options.get("instance"))
                .setRackId(options.get("rack"))
                .setServerAssignor(options.get("assignor"))
                .setSubscribedTopicNames(options.containsKey("topics") ? words(options.get("topics")) : null)
                .setSubscribedTopicRegex(options.get("regex"))
                .setRebalanceTimeoutMs(epoch == 0 ? 20_000 : -1)
                .setTopicPartitions(ownedPartitions(epoch == 0 ? "" : options.get("owned"), member));
        short version = Short.parseShort(options.getOrDefault("v", "1"));
        var _ = coordinator
                .consumerGroupHeartbeat(new GroupClient(version, client, "/127.0.0.1", _ -> true, false), request)
                .thenAccept(response -> responses.accept(client + " consumer-heartbeat", describe(member, response)));
    }

    private static List<String> words(@Nullable String text) {
        return text == null || text.isEmpty() ? List.of() : Arrays.asList(text.split(","));
    }

    private @Nullable List<TopicPartitions> ownedPartitions(@Nullable String owned, String member) {
        if (owned == null) {
            return null;
        }
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        for (String partition : words(owned.equals("assigned") ? assignments.getOrDefault(member, "") : owned)) {
            int dash = partition.lastIndexOf('-');
            byTopic.computeIfAbsent(partition.substring(0, dash), name -> new ArrayList<>())
                    .add(Integer.parseInt(partition.substring(dash + 1)));
        }
        return byTopic.entrySet().stream()
                .map(topic -> new TopicPartitions()
                        .setTopicId(topics.id(topic.getKey()))
                        .setPartitions(topic.getValue()))
                .toList();
    }

    private String describe(String member, ConsumerGroupHeartbeatResponseData response) {
        if (response.errorCode() != Errors.NONE.code()) {
            return Errors.forCode(response.errorCode()).toString();
        }
        epochs.put(member, Math.max(0, response.memberEpoch()));
        if (response.assignment() == null) {
            return "epoch=" + response.memberEpoch();
        }
        String assigned = response.assignment().topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream().map(index -> topics.name(topic.topicId(), index)))
                .sorted()
                .collect(Collectors.joining(","));
        assignments.put(member, assigned);
        return "epoch=" + response.memberEpoch() + " assigned [" + assigned + "]";
    }

    void describeGroup(String group) {
        var _ = coordinator
                .describeConsumerGroups(List.of(group))
                .thenAccept(groups -> responses.accept(group + " describe-consumer", describe(groups.getFirst())));
    }

    private static String describe(ConsumerGroupDescribeResponseData.DescribedGroup group) {
        if (group.errorCode() != Errors.NONE.code()) {
            return Errors.forCode(group.errorCode()) + " " + group.errorMessage();
        }
        return group.groupState() + " group-epoch=" + group.groupEpoch() + " assignment-epoch="
                + group.assignmentEpoch() + " " + group.assignorName()
                + group.members().stream()
                        .map(member -> " " + member.memberId() + "@" + member.memberEpoch()
                                + (member.memberType() == 0 ? "(classic)" : "")
                                + partitions(member.assignment()) + "->" + partitions(member.targetAssignment()))
                        .sorted()
                        .collect(Collectors.joining());
    }

    private static String partitions(ConsumerGroupDescribeResponseData.Assignment assignment) {
        return assignment.topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream().map(index -> topic.topicName() + "-" + index))
                .sorted()
                .collect(Collectors.joining(",", "[", "]"));
    }

    /** @param memberAlias shortens member IDs */
    String describe(ConsumerGroupRecord record, UnaryOperator<String> memberAlias) {
        return record.group() + " "
                + switch (record) {
                    case ConsumerGroupRecord.GroupEpoch epoch ->
                        "group-epoch " + valueOrDeleted(epoch.value(), value -> "" + value.epoch());
                    case ConsumerGroupRecord.AssignmentEpoch epoch ->
                        "assignment-epoch " + valueOrDeleted(epoch.value(), value -> "" + value.epoch());
                    case ConsumerGroupRecord.MemberMetadata member ->
                        "member " + memberAlias.apply(member.memberId()) + " "
                                + valueOrDeleted(member.value(), value -> "topics " + value.topics());
                    case ConsumerGroupRecord.TargetAssignment target ->
                        "target " + memberAlias.apply(target.memberId()) + " "
                                + valueOrDeleted(target.value(), this::names);
                    case ConsumerGroupRecord.CurrentAssignment current ->
                        "current " + memberAlias.apply(current.memberId()) + " "
                                + valueOrDeleted(current.value(), this::describe);
                    case ConsumerGroupRecord.RegularExpression regex ->
                        "regex " + regex.regex() + " "
                                + valueOrDeleted(
                                        regex.value(), value -> value.topics().toString());
                };
    }

    private static <T> String valueOrDeleted(@Nullable T value, Function<T, String> text) {
        return value == null ? "deleted" : text.apply(value);
    }

    private String describe(CurrentAssignmentValue value) {
        String revoking = value.pendingRevocation().isEmpty()
                ? ""
                : " revoking " + names(value.pendingRevocation().keySet());
        return "@" + value.memberEpoch() + " " + value.state() + " "
                + names(value.assigned().keySet()) + revoking;
    }

    private String names(Collection<AssignedPartition> partitions) {
        return partitions.stream()
                .map(partition -> topics.name(partition.topicId(), partition.index()))
                .sorted()
                .collect(Collectors.joining(",", "[", "]"));
    }
}
