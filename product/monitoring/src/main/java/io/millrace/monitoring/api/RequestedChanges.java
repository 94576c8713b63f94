package io.millrace.monitoring.api;

import io.millrace.broker.audit.AuditLog;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigKey;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;

/**
 * Puts into words what a request has changed. The response names the resources, and the images before and after it have
 * their values, so that a dry run or a repeated setting is no change.
 */
record RequestedChanges(ClusterImage before, ClusterImage after, Sink sink) {
    private static final String TOPIC = "topic";
    private static final String DELETED = "deleted";

    @FunctionalInterface
    interface Sink {
        void changed(String kind, String name, String change);
    }

    void describe(ApiMessage request, ApiMessage response) {
        switch (response) {
            case CreateTopicsResponseData data -> data.topics().forEach(each -> topic(each.errorCode(), each.name()));
            case CreatePartitionsResponseData data ->
                data.results().forEach(each -> topic(each.errorCode(), each.name()));
            case DeleteTopicsResponseData data ->
                data.responses().forEach(each -> add(each.errorCode(), TOPIC, each.name(), DELETED));
            case DeleteGroupsResponseData data ->
                data.results().forEach(each -> add(each.errorCode(), "group", each.groupId(), DELETED));
            case OffsetCommitResponseData data ->
                new RequestedResets(before, sink).describe((OffsetCommitRequestData) request, data);
            case AlterShareGroupOffsetsResponseData data ->
                new RequestedResets(before, sink).describe((AlterShareGroupOffsetsRequestData) request, data);
            case DeleteRecordsResponseData data -> data.topics().forEach(this::purge);
            case AlterConfigsResponseData data ->
                data.responses().forEach(each -> config(each.errorCode(), each.resourceType(), each.resourceName()));
            case IncrementalAlterConfigsResponseData data ->
                data.responses().forEach(each -> config(each.errorCode(), each.resourceType(), each.resourceName()));
            case AlterUserScramCredentialsResponseData data ->
                data.results().forEach(each -> user(each.errorCode(), each.user()));
            case AlterClientQuotasResponseData data -> data.entries().forEach(this::quota);
            case AlterPartitionReassignmentsResponseData data ->
                data.responses().forEach(this::reassignment);
            case CreateAclsResponseData data -> createdAcls((CreateAclsRequestData) request, data);
            case DeleteAclsResponseData data ->
                data.filterResults().stream()
                        .flatMap(filter -> filter.matchingAcls().stream())
                        .filter(acl -> isOk(acl.errorCode()))
                        .forEach(acl -> acl(DeleteAclsResponse.aclBinding(acl), "removed: "));
            default -> throw new IllegalArgumentException("No description for " + response.getClass());
        }
    }

    private static boolean isOk(short error) {
        return error == Errors.NONE.code();
    }

    private void add(short error, String kind, @Nullable String name, String change) {
        if (isOk(error) && name != null) {
            sink.changed(kind, name, change);
        }
    }

    private void topic(short error, String name) {
        int old = before.topic(name).map(topic -> topic.partitions().size()).orElse(0);
        int now = after.topic(name).map(topic -> topic.partitions().size()).orElse(0);
        if (now > old) {
            add(error, TOPIC, name, old == 0 ? "created, partitions: " + now : "partitions: " + old + " -> " + now);
        }
    }

    /** Kafka Streams purges its repartition topics twice a minute, which would displace all other changes. */
    private void purge(DeleteRecordsResponseData.DeleteRecordsTopicResult topic) {
        if (!topic.name().endsWith("-repartition")) {
            for (var each : topic.partitions()) {
                add(
                        each.errorCode(),
                        TOPIC,
                        topic.name(),
                        "purged partition " + each.partitionIndex() + " before offset " + each.lowWatermark());
            }
        }
    }

    private void reassignment(AlterPartitionReassignmentsResponseData.ReassignableTopicResponse topic) {
        for (var each : topic.partitions()) {
            add(each.errorCode(), TOPIC, topic.name(), "reassigned partition " + each.partitionIndex());
        }
    }

    private void user(short error, String name) {
        String change = before.users().containsKey(name) ? "credentials changed" : "created";
        add(error, "user", name, after.users().containsKey(name) ? change : DELETED);
    }

    private void createdAcls(CreateAclsRequestData request, CreateAclsResponseData response) {
        for (int index = 0; index < response.results().size(); index++) {
            if (isOk(response.results().get(index).errorCode())) {
                acl(CreateAclsRequest.aclBinding(request.creations().get(index)), "added: ");
            }
        }
    }

    private void acl(AclBinding acl, String verb) {
        sink.changed("acl", acl.entry().principal(), verb + AuditLog.text(acl));
    }

    private void config(short error, byte typeId, String name) {
        ConfigResource.Type type = ConfigResource.Type.forId(typeId);
        ConfigResource resource = new ConfigResource(type, name);
        Predicate<String> isSecret = key -> type == ConfigResource.Type.BROKER
                && BrokerConfigs.catalogue().find(key).map(ConfigKey::sensitive).orElse(true);
        differences(before.configs(resource), after.configs(resource), isSecret)
                .forEach(change ->
                        add(error, type.name().toLowerCase(Locale.ROOT), name.isEmpty() ? "(all)" : name, change));
    }

    private void quota(AlterClientQuotasResponseData.EntryData entry) {
        Map<String, @Nullable String> parts = new TreeMap<>();
        entry.entity().forEach(part -> parts.put(part.entityType(), part.entityName()));
        String name = parts.entrySet().stream()
                .map(part -> part.getKey() + '=' + Objects.toString(part.getValue(), "(default)"))
                .collect(Collectors.joining(","));
        ClientQuotaEntity entity = new ClientQuotaEntity(parts);
        differences(quotas(before, entity), quotas(after, entity), _ -> false)
                .forEach(change -> add(entry.errorCode(), "quota", name, change));
    }

    private static Map<String, String> quotas(ClusterImage image, ClientQuotaEntity entity) {
        Map<String, String> texts = new HashMap<>();
        image.access()
                .quotas()
                .getOrDefault(entity, HashTreePMap.empty())
                .forEach((key, value) -> texts.put(
                        key, value == Math.rint(value) ? Long.toString(value.longValue()) : value.toString()));
        return texts;
    }

    private static Stream<String> differences(
            Map<String, String> old, Map<String, String> now, Predicate<String> isSecret) {
        return Stream.concat(old.keySet().stream(), now.keySet().stream())
                .distinct()
                .sorted()
                .filter(key -> !Objects.equals(old.get(key), now.get(key)))
                .map(key -> isSecret.test(key)
                        ? key + " changed"
                        : key + ": " + old.getOrDefault(key, "(default)") + " -> "
                                + now.getOrDefault(key, "(default)"));
    }
}
