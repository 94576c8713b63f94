package io.millrace.broker.changes;

import io.millrace.broker.audit.AuditLog;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigKey;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;

/**
 * Puts into words what a request has changed. The response names the resources, and the images before and after it have
 * their values, so that a repeated setting is not in the history. For one request.
 */
final class RequestedChanges {
    private static final String TOPIC = "topic";
    private static final String DELETED = "deleted";

    private final ClusterImage before;
    private final ClusterImage after;
    private final Sink sink;
    private final Set<Audited> audited = new LinkedHashSet<>();

    /** A line of the audit log. */
    record Audited(String resource, Errors error) {}

    /** Receives the successful changes for the history. */
    @FunctionalInterface
    interface Sink {
        void changed(String kind, String name, String change);
    }

    RequestedChanges(ClusterImage before, ClusterImage after, Sink sink) {
        this.before = before;
        this.after = after;
        this.sink = sink;
    }

    Set<Audited> describe(ApiMessage request, ApiMessage response) {
        switch (response) {
            case CreateTopicsResponseData data -> data.topics().forEach(each -> topic(each.errorCode(), each.name()));
            case CreatePartitionsResponseData data ->
                data.results().forEach(each -> topic(each.errorCode(), each.name()));
            case DeleteTopicsResponseData data ->
                data.responses()
                        .forEach(each -> add(
                                each.errorCode(),
                                TOPIC,
                                Objects.toString(each.name(), each.topicId().toString()),
                                DELETED));
            case DeleteGroupsResponseData data ->
                data.results().forEach(each -> add(each.errorCode(), "group", each.groupId(), DELETED));
            case AlterShareGroupOffsetsResponseData data ->
                resets().describe((AlterShareGroupOffsetsRequestData) request, data);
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
                        .forEach(acl -> acl(acl.errorCode(), DeleteAclsResponse.aclBinding(acl), "removed: "));
            default -> auditOnly(request, response);
        }
        return audited;
    }

    private void auditOnly(ApiMessage request, ApiMessage response) {
        switch (response) {
            case ElectLeadersResponseData data ->
                data.replicaElectionResults()
                        .forEach(topic -> topic.partitionResult()
                                .forEach(each -> audit(each.errorCode(), "topic " + topic.topic())));
            case AlterReplicaLogDirsResponseData data ->
                data.results()
                        .forEach(topic -> topic.partitions()
                                .forEach(each -> audit(each.errorCode(), "topic " + topic.topicName())));
            case WriteTxnMarkersResponseData data ->
                data.markers().stream()
                        .flatMap(marker -> marker.topics().stream())
                        .forEach(topic ->
                                topic.partitions().forEach(each -> audit(each.errorCode(), "topic " + topic.name())));
            case OffsetDeleteResponseData data ->
                auditParts(
                        data.errorCode(),
                        data.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .map(each -> each.errorCode()),
                        "group " + ((OffsetDeleteRequestData) request).groupId());
            case DeleteShareGroupOffsetsResponseData data ->
                auditParts(
                        data.errorCode(),
                        data.responses().stream().map(each -> each.errorCode()),
                        "group " + ((DeleteShareGroupOffsetsRequestData) request).groupId());
            case UpdateFeaturesResponseData data ->
                ((UpdateFeaturesRequestData) request)
                        .featureUpdates()
                        .forEach(each ->
                                audit(data.errorCode(), "feature " + each.feature() + '=' + each.maxVersionLevel()));
            case UnregisterBrokerResponseData data ->
                audit(data.errorCode(), "broker " + ((UnregisterBrokerRequestData) request).brokerId());
            case UnregisterControllerResponseData data ->
                audit(data.errorCode(), "broker " + ((UnregisterControllerRequestData) request).controllerId());
            case AddRaftVoterResponseData data ->
                audit(data.errorCode(), "broker " + ((AddRaftVoterRequestData) request).voterId());
            case RemoveRaftVoterResponseData data ->
                audit(data.errorCode(), "broker " + ((RemoveRaftVoterRequestData) request).voterId());
            case CreateDelegationTokenResponseData data ->
                audit(data.errorCode(), "delegation token " + data.tokenId());
            // These two name the token by its secret.
            case RenewDelegationTokenResponseData data -> audit(data.errorCode(), "delegation token");
            case ExpireDelegationTokenResponseData data -> audit(data.errorCode(), "delegation token");
            default -> throw new IllegalArgumentException("No description for " + response.getClass());
        }
    }

    private RequestedResets resets() {
        return new RequestedResets((group, change) -> add(Errors.NONE.code(), "group", group, change));
    }

    private static boolean isOk(short error) {
        return error == Errors.NONE.code();
    }

    private void audit(short error, String resource) {
        audited.add(new Audited(resource, Errors.forCode(error)));
    }

    private void auditParts(short error, Stream<Short> parts, String resource) {
        (isOk(error) ? parts : Stream.of(error)).forEach(each -> audit(each, resource));
    }

    private void add(short error, String kind, String name, String change) {
        audit(error, kind + ' ' + name);
        addToHistory(error, kind, name, change);
    }

    private void addToHistory(short error, String kind, String name, String change) {
        if (isOk(error)) {
            sink.changed(kind, name, change);
        }
    }

    private void topic(short error, String name) {
        int old = before.topic(name).map(topic -> topic.partitions().size()).orElse(0);
        int now = after.topic(name).map(topic -> topic.partitions().size()).orElse(0);
        audit(error, "topic " + name);
        if (now > old) {
            add(error, TOPIC, name, old == 0 ? "created, partitions: " + now : "partitions: " + old + " -> " + now);
        }
    }

    /** Kafka Streams purges its repartition topics twice a minute, which would displace all other changes. */
    private void purge(DeleteRecordsResponseData.DeleteRecordsTopicResult topic) {
        topic.partitions().forEach(each -> audit(each.errorCode(), "topic " + topic.name()));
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
            short error = response.results().get(index).errorCode();
            var acl = request.creations().get(index);
            if (isOk(error)) {
                acl(error, CreateAclsRequest.aclBinding(acl), "added: ");
            } else {
                // A rejected ACL can have values that no ACL has.
                audit(error, "acl of " + acl.principal() + " on " + acl.resourceName());
            }
        }
    }

    private void acl(short error, AclBinding acl, String verb) {
        audit(error, "acl " + AuditLog.text(acl));
        addToHistory(error, "acl", acl.entry().principal(), verb + AuditLog.text(acl));
    }

    private void config(short error, byte typeId, String name) {
        ConfigResource.Type type = ConfigResource.Type.forId(typeId);
        ConfigResource resource = new ConfigResource(type, name);
        String kind = type.name().toLowerCase(Locale.ROOT);
        String shownName = name.isEmpty() ? "(all)" : name;
        audit(error, "configuration of " + kind + ' ' + shownName);
        Predicate<String> isSecret = key -> type == ConfigResource.Type.BROKER
                && BrokerConfigs.catalogue().find(key).map(ConfigKey::sensitive).orElse(true);
        differences(before.configs(resource), after.configs(resource), isSecret)
                .forEach(change -> addToHistory(error, kind, shownName, change));
    }

    private void quota(AlterClientQuotasResponseData.EntryData entry) {
        Map<String, @Nullable String> parts = new TreeMap<>();
        entry.entity().forEach(part -> parts.put(part.entityType(), part.entityName()));
        String name = parts.entrySet().stream()
                .map(part -> part.getKey() + '=' + Objects.toString(part.getValue(), "(default)"))
                .collect(Collectors.joining(","));
        audit(entry.errorCode(), "quota " + name);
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
