package io.millrace.coordinator.group;

import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends requests to a coordinator, one per line of text, and returns the responses as text.
 *
 * <pre>
 * join a [v=9] [instance=i] [session=10000] [rebalance=20000] [type=consumer] [protocols=range:x,sticky:y] [member=-]
 * sync a [v=5] [assign=a:x,b:y] [gen=n] [type=t] [protocol=p]
 * heartbeat a [gen=n]
 * leave a [v=5]                         leave - members=@a,/i     removes member a and the static member with instance ID i
 * commit a offsets=t:0:5,t:1:6 [gen=n] [metadata=m]
 * fetch g [partitions=t:0,t:1]          delete-offsets g partitions=t:0
 * describe g                            list                      delete g
 * </pre>
 *
 * Members are identified by their client IDs. The transcript remembers the member ID and generation of the last
 * response. The group is g, unless there is an option {@code group}. For the text of subscriptions and assignments, see
 * {@link ConsumerProtocolText}. In responses, member IDs are shortened to the client ID and a number.
 */
public final class Transcript {
    private static final Pattern MEMBER_ID = Pattern.compile("(.*)-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private final GroupCoordinator coordinator;
    private final ConsumerTranscript consumers;
    /** By client ID. */
    private final Map<String, Member> members = new HashMap<>();
    /** By member ID. */
    private final Map<String, String> aliases = new LinkedHashMap<>();

    private final ConcurrentLinkedQueue<String> responses = new ConcurrentLinkedQueue<>();

    private record Member(String memberId, int generation) {}

    public Transcript(GroupCoordinator coordinator) {
        this(coordinator, new SimulatedTopics());
    }

    Transcript(GroupCoordinator coordinator, SimulatedTopics topics) {
        this.coordinator = coordinator;
        this.consumers = new ConsumerTranscript(
                coordinator, topics, (request, response) -> responses.add(request + " " + response));
    }

    /** Removes and returns the responses since the last call, sorted. */
    public List<String> responses() {
        List<String> lines = new ArrayList<>();
        for (String line = responses.poll(); line != null; line = responses.poll()) {
            lines.add(line);
        }
        Collections.sort(lines);
        return lines;
    }

    /** Sends the request that the line describes. */
    public void send(String line) {
        String[] words = line.trim().split(" +");
        String subject = words.length > 1 && !words[1].contains("=") ? words[1] : "-";
        Map<String, String> options = Arrays.stream(words)
                .skip(1)
                .filter(word -> word.contains("="))
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        Call call = new Call(subject, options);
        switch (words[0]) {
            case "consumer-heartbeat" -> consumers.heartbeat(subject, options);
            case "describe-consumer" -> consumers.describeGroup(subject);
            case "join" -> join(call);
            case "sync" -> sync(call);
            case "heartbeat" -> heartbeat(call);
            case "leave" -> leave(call);
            case "commit" -> commit(call);
            case "fetch" -> fetch(call);
            case "describe" -> describe(call);
            case "list" -> list(call);
            case "delete" -> delete(call);
            case "delete-offsets" -> deleteOffsets(call);
            default -> throw new IllegalArgumentException("Unknown request in transcript: " + line);
        }
    }

    /** @param subject client ID or group ID */
    private record Call(String subject, Map<String, String> options) {
        String text(String key, String defaultValue) {
            return options.getOrDefault(key, defaultValue);
        }

        int number(String key, int defaultValue) {
            return options.containsKey(key) ? Integer.parseInt(text(key, "")) : defaultValue;
        }

        String group() {
            return text("group", "g").replace("''", "");
        }

        GroupClient client(int defaultVersion) {
            return new GroupClient((short) number("v", defaultVersion), subject, "/127.0.0.1");
        }

        /** The elements of a list, each split at its colons. */
        List<String[]> list(String key) {
            return options.containsKey(key)
                    ? Arrays.stream(text(key, "").split(","))
                            .map(element -> element.split(":"))
                            .toList()
                    : List.of();
        }
    }

    private <T> void expect(String request, CompletableFuture<T> response, Function<T, String> text) {
        var _ = response.handle((value, failure) ->
                responses.add(request + " " + (failure == null ? text.apply(value) : failure.toString())));
    }

    private Member member(Call call) {
        Member known = members.getOrDefault(call.subject(), new Member("", -1));
        String memberId = switch (call.text("member", "")) {
            case "" -> known.memberId();
            case "-" -> "";
            case String other
            when other.startsWith("@") ->
                members.getOrDefault(other.substring(1), new Member("?", -1)).memberId();
            case String other -> other;
        };
        return new Member(memberId, call.number("gen", known.generation()));
    }

    private void join(Call call) {
        JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
        Call withDefault = call.options().containsKey("protocols")
                ? call
                : new Call(call.subject(), Map.of("protocols", "range:" + call.subject()));
        withDefault
                .list("protocols")
                .forEach(protocol -> protocols.add(new JoinGroupRequestProtocol()
                        .setName(protocol[0])
                        .setMetadata(ConsumerProtocolText.toBytes(protocol.length > 1 ? protocol[1] : ""))));
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(call.group())
                .setMemberId(member(call).memberId())
                .setGroupInstanceId(call.options().get("instance"))
                .setSessionTimeoutMs(call.number("session", 10_000))
                .setRebalanceTimeoutMs(call.number("rebalance", 20_000))
                .setProtocolType(call.text("type", "consumer"))
                .setProtocols(protocols);
        expect(
                call.subject() + " join",
                coordinator.joinGroup(call.client(9), request),
                response -> joined(call, response));
    }

    private String joined(Call call, JoinGroupResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.NONE || error == Errors.MEMBER_ID_REQUIRED) {
            members.put(call.subject(), new Member(response.memberId(), response.generationId()));
        }
        String subscriptions = response.members().stream()
                .map(member -> alias(member.memberId())
                        + (member.groupInstanceId() == null ? "" : "/" + member.groupInstanceId())
                        + ":"
                        + text(member.metadata()))
                .sorted()
                .collect(Collectors.joining(" "));
        return error == Errors.NONE
                ? "NONE member=%s gen=%d %s/%s leader=%s%s%s"
                        .formatted(
                                alias(response.memberId()),
                                response.generationId(),
                                response.protocolType(),
                                response.protocolName(),
                                alias(response.leader()),
                                subscriptions.isEmpty() ? "" : " members=[" + subscriptions + "]",
                                response.skipAssignment() ? " skip-assignment" : "")
                : "%s member=%s gen=%d protocol=%s"
                        .formatted(error, alias(response.memberId()), response.generationId(), response.protocolName());
    }

    private void sync(Call call) {
        Member member = member(call);
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId(call.group())
                .setMemberId(member.memberId())
                .setGenerationId(member.generation())
                .setGroupInstanceId(call.options().get("instance"))
                .setProtocolType(call.text("type", "consumer"))
                .setProtocolName(call.text("protocol", "range"))
                .setAssignments(call.list("assign").stream()
                        .map(assignment -> new SyncGroupRequestAssignment()
                                .setMemberId(members.getOrDefault(assignment[0], member)
                                        .memberId())
                                .setAssignment(ConsumerProtocolText.toBytes(assignment[1])))
                        .toList());
        expect(
                call.subject() + " sync",
                coordinator.syncGroup(call.client(5), request),
                response -> "%s %s/%s [%s]"
                        .formatted(
                                error(response.errorCode()),
                                response.protocolType(),
                                response.protocolName(),
                                text(response.assignment())));
    }

    private void heartbeat(Call call) {
        Member member = member(call);
        HeartbeatRequestData request = new HeartbeatRequestData()
                .setGroupId(call.group())
                .setMemberId(member.memberId())
                .setGenerationId(member.generation())
                .setGroupInstanceId(call.options().get("instance"));
        expect(
                call.subject() + " heartbeat",
                coordinator.heartbeat(call.client(4), request),
                response -> error(response.errorCode()));
    }

    private void leave(Call call) {
        LeaveGroupRequestData request = new LeaveGroupRequestData().setGroupId(call.group());
        if (call.options().containsKey("members")) {
            call.list("members").forEach(member -> request.members().add(identity(member[0])));
        } else if (call.number("v", 5) < 3) {
            request.setMemberId(member(call).memberId());
        } else {
            request.members()
                    .add(new MemberIdentity()
                            .setMemberId(member(call).memberId())
                            .setGroupInstanceId(call.options().get("instance"))
                            .setReason("done"));
        }
        expect(
                call.subject() + " leave",
                coordinator.leaveGroup(call.client(5), request),
                response -> error(response.errorCode())
                        + response.members().stream()
                                .map(member -> " "
                                        + alias(member.memberId())
                                        + (member.groupInstanceId() == null ? "" : "/" + member.groupInstanceId())
                                        + ":"
                                        + error(member.errorCode()))
                                .collect(Collectors.joining()));
    }

    /** @param word a slash and an instance ID, or an at sign and a client ID */
    private MemberIdentity identity(String word) {
        return word.startsWith("/")
                ? new MemberIdentity().setMemberId("").setGroupInstanceId(word.substring(1))
                : new MemberIdentity()
                        .setMemberId(members.getOrDefault(word.substring(1), new Member(word, -1))
                                .memberId());
    }

    private void commit(Call call) {
        Member member = member(call);
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(call.group())
                .setMemberId(member.memberId())
                .setGenerationIdOrMemberEpoch(member.generation())
                .setGroupInstanceId(call.options().get("instance"));
        if (call.options().containsKey("retention")) {
            request.setRetentionTimeMs(call.number("retention", -1));
        }
        call.list("offsets")
                .forEach(offset -> request.topics()
                        .add(new OffsetCommitRequestTopic()
                                .setName(offset[0])
                                .setPartitions(List.of(new OffsetCommitRequestPartition()
                                        .setPartitionIndex(Integer.parseInt(offset[1]))
                                        .setCommittedOffset(Long.parseLong(offset[2]))
                                        .setCommittedLeaderEpoch(call.number("epoch", -1))
                                        .setCommittedMetadata(call.options().get("metadata"))))));
        expect(
                call.subject() + " commit",
                coordinator.commitOffsets(call.client(9), request),
                response -> response.topics().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .map(partition -> topic.name() + "-" + partition.partitionIndex() + ":"
                                        + error(partition.errorCode())))
                        .collect(Collectors.joining(" ")));
    }

    private void fetch(Call call) {
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup().setGroupId(call.subject());
        request.setTopics(
                call.options().containsKey("partitions")
                        ? call.list("partitions").stream()
                                .map(partition -> new OffsetFetchRequestTopics()
                                        .setName(partition[0])
                                        .setPartitionIndexes(List.of(Integer.parseInt(partition[1]))))
                                .toList()
                        : null);
        expect(
                call.subject() + " fetch",
                coordinator.fetchOffsets(call.client(9), request, false),
                response -> error(response.errorCode())
                        + response.topics().stream()
                                .flatMap(topic -> topic.partitions().stream()
                                        .map(partition -> " %s-%d:%d@%d'%s'%s"
                                                .formatted(
                                                        topic.name(),
                                                        partition.partitionIndex(),
                                                        partition.committedOffset(),
                                                        partition.committedLeaderEpoch(),
                                                        partition.metadata(),
                                                        partition.errorCode() == 0
                                                                ? ""
                                                                : error(partition.errorCode()))))
                                .collect(Collectors.joining()));
    }

    private void describe(Call call) {
        expect(
                call.subject() + " describe",
                coordinator.describeGroups(call.client(6), List.of(call.subject())),
                groups -> groups.stream().map(this::describe).collect(Collectors.joining("; ")));
    }

    private String describe(DescribedGroup group) {
        String members = group.members().stream()
                .map(member -> alias(member.memberId())
                        + (member.groupInstanceId() == null ? "" : "/" + member.groupInstanceId())
                        + ":" + member.clientId()
                        + ":" + text(member.memberMetadata())
                        + ":" + text(member.memberAssignment()))
                .sorted()
                .collect(Collectors.joining(" "));
        return "%s %s %s/%s [%s]%s"
                .formatted(
                        error(group.errorCode()),
                        group.groupState(),
                        group.protocolType(),
                        group.protocolData(),
                        members,
                        group.errorMessage() == null ? "" : " " + group.errorMessage());
    }

    private void list(Call call) {
        ListGroupsRequestData request = new ListGroupsRequestData()
                .setStatesFilter(
                        call.list("states").stream().map(state -> state[0]).toList())
                .setTypesFilter(call.list("types").stream().map(type -> type[0]).toList());
        expect(
                "list",
                coordinator.listGroups(call.client(5), request),
                response -> error(response.errorCode())
                        + response.groups().stream()
                                .map(group -> " %s(%s %s %s)"
                                        .formatted(
                                                group.groupId(),
                                                group.protocolType(),
                                                group.groupState(),
                                                group.groupType()))
                                .sorted()
                                .collect(Collectors.joining()));
    }

    private void delete(Call call) {
        expect(
                call.subject() + " delete",
                coordinator.deleteGroups(call.client(2), List.of(call.subject())),
                groups -> groups.stream().map(group -> error(group.errorCode())).collect(Collectors.joining()));
    }

    private void deleteOffsets(Call call) {
        OffsetDeleteRequestTopicCollection topics = new OffsetDeleteRequestTopicCollection();
        call.list("partitions")
                .forEach(partition -> topics.add(new OffsetDeleteRequestTopic()
                        .setName(partition[0])
                        .setPartitions(List.of(new OffsetDeleteRequestPartition()
                                .setPartitionIndex(Integer.parseInt(partition[1]))))));
        expect(
                call.subject() + " delete-offsets",
                coordinator.deleteOffsets(
                        call.client(0),
                        new OffsetDeleteRequestData().setGroupId(call.subject()).setTopics(topics)),
                response -> error(response.errorCode())
                        + response.topics().stream()
                                .flatMap(topic -> topic.partitions().stream()
                                        .map(partition -> " " + topic.name() + "-" + partition.partitionIndex() + ":"
                                                + error(partition.errorCode())))
                                .collect(Collectors.joining()));
    }

    private static String error(short code) {
        return Errors.forCode(code).toString();
    }

    private static String text(byte[] bytes) {
        return ConsumerProtocolText.toText(bytes);
    }

    /** Replaces the random part of a member ID by a number. */
    String alias(String memberId) {
        Matcher matcher = MEMBER_ID.matcher(memberId);
        if (!matcher.matches()) {
            return memberId.isEmpty() ? "-" : memberId;
        }
        return aliases.computeIfAbsent(memberId, id -> matcher.group(1) + (aliases.size() + 1));
    }
}
