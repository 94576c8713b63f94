package io.millrace.console.topics;

import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.console.view.SettingForm;
import io.millrace.console.view.ViewChangeFacts;
import io.millrace.insight.change.SettingChange;
import io.millrace.insight.change.TopicHarm;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.TopicImage;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Creates, changes and deletes topics. */
public record TopicEdits(ConsoleView view) {
    private static final int TIMEOUT_MS = 10_000;
    private static final short CREATE_VERSION = 7;
    private static final short DELETE_VERSION = 6;
    private static final short PARTITIONS_VERSION = 3;
    private static final short PURGE_VERSION = 2;

    /** Each line of {@code configs} is a setting, as KEY=VALUE. */
    public JsonObject create(ConsoleRequest request) throws ConsoleException, IOException {
        CreatableTopic topic = new CreatableTopic()
                .setName(request.text("name").trim())
                .setNumPartitions(request.intNumber("partitions", -1))
                .setReplicationFactor((short) Math.clamp(request.number("replicas", -1), -1, Short.MAX_VALUE));
        SettingChange settings = SettingChange.parse(
                new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), settings(request), List.of());
        settings.set()
                .forEach((key, value) -> topic.configs()
                        .add(new CreatableTopicConfig().setName(key).setValue(value)));
        CreateTopicsResponseData response = view.send(
                CREATE_VERSION,
                new CreateTopicsRequestData()
                        .setTopics(new CreatableTopicCollection(List.of(topic).iterator()))
                        .setTimeoutMs(TIMEOUT_MS),
                new CreateTopicsResponseData());
        for (CreateTopicsResponseData.CreatableTopicResult result : response.topics()) {
            ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        }
        return new JsonObject().put("name", topic.name()).put("warnings", settings.warnings(new ViewChangeFacts(view)));
    }

    private static Map<String, String> settings(ConsoleRequest request) throws ConsoleException {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String line : request.lines("configs")) {
            String[] parts = line.split("\\s*=\\s*", 2);
            if (parts.length < 2) {
                throw new ConsoleException("Write a setting as KEY=VALUE, such as segment.ms=1h, not as " + line);
            }
            if (settings.put(parts[0], parts[1]) != null) {
                throw new ConsoleException("The key " + parts[0] + " is set twice. Remove one of its values");
            }
        }
        return settings;
    }

    public JsonObject addPartitions(ConsoleRequest request) throws ConsoleException, IOException {
        Basis.ofTopic(view, request.text("topic")).requireUnchanged(request);
        CreatePartitionsTopic topic = new CreatePartitionsTopic()
                .setName(request.text("topic"))
                .setCount(request.intNumber("partitions", -1))
                .setAssignments(null);
        CreatePartitionsResponseData response = view.send(
                PARTITIONS_VERSION,
                new CreatePartitionsRequestData()
                        .setTopics(new CreatePartitionsTopicCollection(
                                List.of(topic).iterator()))
                        .setValidateOnly(request.isPreview())
                        .setTimeoutMs(TIMEOUT_MS),
                new CreatePartitionsResponseData());
        for (CreatePartitionsResponseData.CreatePartitionsTopicResult result : response.results()) {
            ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        }
        if (request.isPreview()) {
            int present =
                    view.topic(topic.name(), AclOperation.ALTER).partitions().size();
            var nothingElse =
                    new SettingChange(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), Map.of(), List.of());
            return JsonObject.question(
                    nothingElse.describe(new ViewChangeFacts(view), TopicHarm.morePartitions(present, topic.count())));
        }
        return new JsonObject().put("name", topic.name());
    }

    /** Sets one key, or returns it to its default if the request has no value. */
    public JsonObject configure(ConsoleRequest request) throws ConsoleException, IOException {
        String name = request.text("topic");
        return new SettingForm(
                        view,
                        view.brokerId(),
                        new ConfigResource(ConfigResource.Type.TOPIC, name),
                        Basis.ofTopic(view, name))
                .submit(request);
    }

    public JsonObject delete(ConsoleRequest request) throws ConsoleException, IOException {
        String name = request.text("topic");
        Basis.ofTopic(view, name).requireUnchanged(request);
        if (request.isPreview()) {
            boolean isForGood = view.deletedTopicRetentionMs() == 0
                    || InternalTopics.contains(view.topic(name, AclOperation.DESCRIBE));
            return JsonObject.question(new TopicHarm(new ViewChangeFacts(view)).deletion(name, isForGood));
        }
        requireConfirmedName(request);
        DeleteTopicsResponseData response = view.send(
                DELETE_VERSION,
                new DeleteTopicsRequestData()
                        .setTopics(List.of(new DeleteTopicState().setName(name)))
                        .setTimeoutMs(TIMEOUT_MS),
                new DeleteTopicsResponseData());
        for (DeleteTopicsResponseData.DeletableTopicResult result : response.responses()) {
            ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        }
        return new JsonObject().put("name", name);
    }

    /** Deletes all records, and keeps the topic. */
    public JsonObject purge(ConsoleRequest request) throws ConsoleException, IOException {
        Basis.ofTopic(view, request.text("topic")).requireUnchanged(request);
        TopicImage topic = view.topic(request.text("topic"), AclOperation.DELETE);
        if (request.isPreview()) {
            return JsonObject.question(describePurge(topic));
        }
        requireConfirmedName(request);
        Map<Integer, DeleteRecordsTopic> byLeader = new HashMap<>();
        for (TopicPartition id : ConsoleView.partitions(topic)) {
            byLeader.computeIfAbsent(ConsoleView.leader(topic, id), _ -> new DeleteRecordsTopic().setName(topic.name()))
                    .partitions()
                    .add(new DeleteRecordsPartition()
                            .setPartitionIndex(id.partition())
                            .setOffset(-1));
        }
        for (var leader : byLeader.entrySet()) {
            var deletion = new DeleteRecordsRequestData()
                    .setTopics(List.of(leader.getValue()))
                    .setTimeoutMs(TIMEOUT_MS);
            var response = view.send(leader.getKey(), PURGE_VERSION, deletion, new DeleteRecordsResponseData());
            for (var result : response.topics().iterator().next().partitions()) {
                boolean compacted = result.errorCode() == Errors.POLICY_VIOLATION.code();
                ConsoleException.requireNoError(
                        result.errorCode(), compacted ? TopicHarm.purgeRefusal(topic.name()) : null);
            }
        }
        return new JsonObject().put("name", topic.name());
    }

    private String describePurge(TopicImage topic) throws ConsoleException {
        var changes = new TopicHarm(new ViewChangeFacts(view));
        if (changes.isOnlyCompacted(topic.name())) {
            throw new ConsoleException(TopicHarm.purgeRefusal(topic.name()));
        }
        var ranges = view.ranges(ConsoleView.partitions(topic));
        if (ranges.size() < topic.partitions().size()) {
            throw new ConsoleException("Not all partitions of " + topic.name()
                    + " have a leader that answers. Start the brokers that are down");
        }
        return changes.purge(
                topic.name(),
                ranges.values().stream()
                        .mapToLong(range -> Math.max(0, range.end() - range.start()))
                        .sum());
    }

    private static void requireConfirmedName(ConsoleRequest request) throws ConsoleException {
        String name = request.text("topic");
        if (!request.find("confirm").orElse("").equals(name)) {
            throw new ConsoleException("Enter the name of the topic to confirm: " + name);
        }
    }
}
