package io.millrace.console.groups;

import io.millrace.api.queues.DeadLetterReport;
import io.millrace.api.queues.GroupRedrive;
import io.millrace.api.queues.ShareCounts;
import io.millrace.api.queues.ShareWaits;
import io.millrace.console.view.Basis;
import io.millrace.console.view.ConfigListing;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.console.view.ConsoleView.Groups;
import io.millrace.console.view.JsonObject;
import io.millrace.console.view.ProblemNote;
import io.millrace.console.view.SettingForm;
import io.millrace.console.view.ViewChangeFacts;
import io.millrace.insight.change.Removals;
import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.lag.GroupPosition;
import io.millrace.insight.lag.LagTotal;
import io.millrace.insight.verdict.GroupFacts.GroupMember;
import io.millrace.metadata.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/** Lists and describes groups with their lag, and configures and deletes them. */
public record GroupsPage(ConsoleView view, LagHistory history) {
    private static final int ROWS_MAX = 200;
    private static final short DELETE_VERSION = 2;
    private static final LagTotal WITHOUT_POSITIONS = new LagTotal(0, -1, 0, 1);

    public JsonObject list(ConsoleRequest request) {
        Groups found = view.groups(request::finds);
        List<Group> groups = found.listed();
        Map<String, List<PartitionLag>> lags = view.lags(found.positions());
        Map<String, Long> records = new HashMap<>();
        lags.forEach((id, partitions) -> records.put(id, LagTotal.of(partitions).records()));
        Comparator<Group> byLag = Comparator.comparingLong(group -> -records.getOrDefault(group.id(), 0L));
        return new JsonObject()
                .put("total", groups.size())
                .put("missingBrokers", found.missingBrokers())
                .put(
                        "groups",
                        groups.stream()
                                .sorted(byLag.thenComparing(Group::id))
                                .limit(ROWS_MAX)
                                .map(group -> json(group, found, lags.getOrDefault(group.id(), List.of())))
                                .toList());
    }

    private static JsonObject json(Group group, Groups found, List<PartitionLag> lags) {
        JsonObject row = new JsonObject()
                .put("id", group.id())
                .put("state", group.state())
                .put("type", group.type())
                .put("standalone", group.isStandalone())
                .put("coordinator", group.coordinator())
                .put(
                        "topics",
                        lags.stream()
                                .map(lag -> lag.partition().topic())
                                .distinct()
                                .sorted()
                                .toList());
        return GroupOffsets.withLag(
                row, found.positions().containsKey(group.id()) ? LagTotal.of(lags) : WITHOUT_POSITIONS);
    }

    public JsonObject describe(ConsoleRequest request) throws ConsoleException, IOException {
        String id = request.text("group");
        view.require(AclOperation.DESCRIBE, ResourceType.GROUP, id);
        Groups found = view.groups(id::equals);
        if (found.listed().isEmpty() && !found.missingBrokers().isEmpty()) {
            throw new IOException("The group " + id + " was not found, but the brokers " + found.missingBrokers()
                    + " do not report their groups. Start them, or try again in a moment");
        }
        Group group =
                found.listed().stream().findFirst().orElseThrow(() -> new ConsoleException("There is no group " + id));
        Map<String, Map<TopicPartition, GroupPosition>> positions = found.positions();
        List<PartitionLag> lags = new ArrayList<>(view.lags(positions).getOrDefault(id, List.of()));
        lags.sort(Comparator.<PartitionLag, String>comparing(
                        lag -> lag.partition().topic())
                .thenComparingInt(lag -> lag.partition().partition()));
        List<GroupMember> members = view.members(group);
        var asked = new ShareCounts.Request(
                id, lags.stream().map(PartitionLag::partition).toList());
        ShareCounts shared = group.isShare()
                ? view.operations().call(ShareCounts.TYPE, asked)
                : new ShareCounts(List.of(), List.of());
        Map<TopicPartition, ShareCounts.Counts> counts = shared.byPartition();
        Map<TopicPartition, ShareWaits> waits = shared.waitsByPartition();
        var causes = new LagCauses(view, history, group, members);
        return ProblemNote.addTo(json(group, found, lags), "causes", diagnosis -> causes.find(diagnosis, lags, waits))
                .put("missingBrokers", positions.containsKey(id) ? List.of() : List.of(group.coordinator()))
                .put(GroupOffsets.basis(found, id))
                .put("members", members)
                .put("allowed", view.allowed(ResourceType.GROUP, id))
                .put(
                        "readableTopics",
                        lags.stream()
                                .map(lag -> lag.partition().topic())
                                .distinct()
                                .filter(topic -> view.allows(AclOperation.READ, ResourceType.TOPIC, topic))
                                .toList())
                .put(
                        "deadLetters",
                        group.isShare()
                                ? DeadLetterReport.of(view.operations(), id).orElse(null)
                                : null)
                .put("nowMs", System.currentTimeMillis())
                .put("history", history.of(id, view::seesTopic))
                .put(
                        "partitions",
                        lags.stream()
                                .map(lag -> GroupOffsets.withLag(
                                                new JsonObject()
                                                        .put(
                                                                "topic",
                                                                lag.partition().topic())
                                                        .put(
                                                                "partition",
                                                                lag.partition().partition())
                                                        .put("committed", lag.committed())
                                                        .put("end", lag.range().end()),
                                                LagTotal.of(List.of(lag)))
                                        .put("waits", waits.get(lag.partition()))
                                        .put("counts", counts.get(lag.partition())))
                                .toList());
    }

    /** Gives the dead letters of a share group back to it, or only counts them. */
    public JsonObject redrive(ConsoleRequest request) throws ConsoleException {
        String id = request.text("group");
        view.require(AclOperation.READ, ResourceType.GROUP, id);
        Basis basis = basis(id);
        basis.requireUnchanged(request);
        GroupRedrive.Result result =
                new GroupRedrive(view.operations(), id, _ -> true, Optional.empty(), !request.flag("apply")).run();
        return new JsonObject().put(basis).put("counts", result.counts()).put("problems", result.problems());
    }

    public JsonObject delete(ConsoleRequest request) throws ConsoleException, IOException {
        String id = request.text("group");
        view.require(AclOperation.DELETE, ResourceType.GROUP, id);
        Groups found = view.groups(id::equals);
        GroupOffsets.basis(found, id).requireUnchanged(request);
        if (request.isPreview()) {
            return JsonObject.question(
                    Removals.ofGroup(new ViewChangeFacts(view), id, GroupOffsets.committed(found, id)));
        }
        var response = view.send(
                GroupCoordinators.find(view, id),
                DELETE_VERSION,
                new DeleteGroupsRequestData().setGroupsNames(List.of(id)),
                new DeleteGroupsResponseData());
        for (var result : response.results()) {
            ConsoleException.requireNoError(
                    result.errorCode(),
                    switch (Errors.forCode(result.errorCode())) {
                        case NON_EMPTY_GROUP ->
                            "Group " + id + " has active members. Stop its consumers, then delete it";
                        case GROUP_ID_NOT_FOUND -> "There is no group " + id;
                        default -> null;
                    });
        }
        return new JsonObject().put("id", id);
    }

    /** Deletes the offsets of a group in one topic. */
    public JsonObject deleteOffsets(ConsoleRequest request) throws ConsoleException, IOException {
        String id = request.text("group");
        view.require(AclOperation.DELETE, ResourceType.GROUP, id);
        TopicImage topic = view.topic(request.text("topic"), AclOperation.READ);
        Groups found = view.groups(id::equals);
        GroupOffsets.basis(found, id).requireUnchanged(request);
        if (request.isPreview()) {
            Map<TopicPartition, Long> offsets = new HashMap<>(GroupOffsets.committed(found, id));
            offsets.keySet().removeIf(partition -> !partition.topic().equals(topic.name()));
            return JsonObject.question(Removals.ofOffsets(new ViewChangeFacts(view), id, offsets));
        }
        boolean isShare = found.listed().stream().anyMatch(Group::isShare);
        ApiError error =
                GroupCoordinators.writer(view, id, isShare).delete(topic.name(), ConsoleView.partitions(topic));
        ConsoleException.requireNoError(error.error().code(), error.message());
        return new JsonObject().put("id", id);
    }

    public JsonObject configuration(ConsoleRequest request) throws ConsoleException, IOException {
        String id = request.text("group");
        view.require(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, id);
        return new ConfigListing(view, view.brokerId())
                .json(new ConfigResource(ConfigResource.Type.GROUP, id), basis(id));
    }

    /** Sets one key, or returns it to its default if the request has no value. */
    public JsonObject configure(ConsoleRequest request) throws ConsoleException, IOException {
        String id = request.text("group");
        return new SettingForm(view, view.brokerId(), new ConfigResource(ConfigResource.Type.GROUP, id), basis(id))
                .submit(request);
    }

    private Basis basis(String id) {
        return GroupOffsets.basis(view.groups(id::equals), id);
    }
}
