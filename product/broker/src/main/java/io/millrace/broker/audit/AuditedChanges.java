package io.millrace.broker.audit;

import io.millrace.broker.api.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.jspecify.annotations.Nullable;

/** Writes the changes of topics, configurations, users and ACLs to the audit log, with their results. */
public final class AuditedChanges {
    private record Change(String resource, short error) {}

    private AuditedChanges() {}

    /** Does nothing for requests that change none of these. */
    public static void log(RequestContext context, ApiKeys key, ApiMessage request, @Nullable ApiMessage response) {
        if (response != null && AuditLog.isEnabled()) {
            changes(request, response)
                    .forEach(change -> AuditLog.changed(
                            context.access(), key.name, change.resource, Errors.forCode(change.error)));
        }
    }

    private static Stream<Change> changes(ApiMessage request, ApiMessage response) {
        return switch (response) {
            case CreateTopicsResponseData created ->
                created.topics().stream().map(topic -> topic(topic.name(), topic.errorCode()));
            case DeleteTopicsResponseData deleted ->
                deleted.responses().stream()
                        .map(topic -> topic(
                                topic.name() == null ? topic.topicId().toString() : topic.name(), topic.errorCode()));
            case CreatePartitionsResponseData created ->
                created.results().stream().map(topic -> topic(topic.name(), topic.errorCode()));
            case AlterConfigsResponseData altered ->
                altered.responses().stream()
                        .map(each -> config(each.resourceType(), each.resourceName(), each.errorCode()));
            case IncrementalAlterConfigsResponseData altered ->
                altered.responses().stream()
                        .map(each -> config(each.resourceType(), each.resourceName(), each.errorCode()));
            case AlterUserScramCredentialsResponseData altered ->
                altered.results().stream().map(user -> new Change("user " + user.user(), user.errorCode()));
            case CreateAclsResponseData created ->
                createdAcls(((CreateAclsRequestData) request).creations(), created).stream();
            case DeleteAclsResponseData deleted ->
                deleted.filterResults().stream()
                        .flatMap(filter -> filter.matchingAcls().stream())
                        .map(acl -> new Change(acl(DeleteAclsResponse.aclBinding(acl)), acl.errorCode()));
            default -> Stream.empty();
        };
    }

    private static String acl(AclBinding acl) {
        return "acl " + AuditLog.text(acl);
    }

    private static Change topic(String name, short error) {
        return new Change("topic " + name, error);
    }

    private static Change config(byte type, String name, short error) {
        String kind = ConfigResource.Type.forId(type).name().toLowerCase(Locale.ROOT);
        return new Change("configuration of " + kind + " " + name, error);
    }

    /** A rejected ACL can have values that no ACL has. */
    private static String created(AclCreation acl, short error) {
        return error == Errors.NONE.code()
                ? acl(CreateAclsRequest.aclBinding(acl))
                : "acl of " + acl.principal() + " on " + acl.resourceName();
    }

    /** The results have the order of the request. */
    private static List<Change> createdAcls(List<AclCreation> acls, CreateAclsResponseData response) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < response.results().size(); i++) {
            short error = response.results().get(i).errorCode();
            changes.add(new Change(created(acls.get(i), error), error));
        }
        return changes;
    }
}
