package io.millrace.broker.changes;

import io.millrace.api.admin.GroupReset;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.groups.OffsetCommitHandler;
import io.millrace.broker.groups.CoordinatorLookup;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.ReadOnly;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Sets the offsets of a consumer group, and lists that as a change of the cluster. An OffsetCommit cannot be listed, because a consumer
 * that assigns its partitions itself sends the same request every few seconds.
 */
public record ResetOffsetsOperation(MetadataLog metadata, GroupCoordinator groups)
        implements Operation<GroupReset, Empty> {
    @Override
    public OperationType<GroupReset, Empty> type() {
        return GroupReset.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, GroupReset reset) {
        context.requireOnGroup(AclOperation.READ, reset.group());
        reset.offsets().stream()
                .map(GroupReset.Offset::topic)
                .distinct()
                .forEach(topic -> context.requireOnTopic(AclOperation.READ, topic));
    }

    @Override
    public Place<Empty> place(OperationContext context, GroupReset reset) {
        int coordinator = CoordinatorLookup.coordinator(
                CommandResults.latestImage(metadata).join(), reset.group());
        return coordinator == PartitionImage.NO_LEADER ? new Place.Here<>() : new Place.Broker<>(coordinator);
    }

    @Override
    public List<String> audited(GroupReset reset) {
        return List.of("group " + reset.group());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, GroupReset reset) {
        if (Utils.utf8Length(reset.group()) > Short.MAX_VALUE) {
            throw Errors.INVALID_GROUP_ID.exception(
                    "The id of a group can have " + Short.MAX_VALUE + " bytes at most.");
        }
        reset.offsets()
                .forEach(offset -> ReadOnly.group(metadata.image(), reset.group(), offset.topic())
                        .ifPresent(reason -> {
                            throw new PolicyViolationException(reason);
                        }));
        OffsetCommitRequestData commit = reset.toCommit();
        var client = new GroupCoordinator.GroupClient(
                GroupReset.COMMIT_VERSION,
                context.access().clientId(),
                context.access().host());
        return new OffsetCommitHandler(metadata, groups)
                .commit(client, commit)
                .thenApply(response -> {
                    new RequestedResets((group, change) -> context.changed("group", group, change))
                            .describe(commit, response);
                    response.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(each -> Errors.forCode(each.errorCode()).maybeThrow());
                    return new Empty();
                })
                .toCompletableFuture();
    }
}
