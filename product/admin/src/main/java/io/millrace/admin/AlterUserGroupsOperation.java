package io.millrace.admin;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.api.admin.UserGroupsReport.Change;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.MetadataCommand.AlterUserGroups;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Adds users to groups, removes them, and activates groups. */
public record AlterUserGroupsOperation(ChangeSubmitter submitter) implements Operation<Change, Empty> {
    @Override
    public OperationType<Change, Empty> type() {
        return UserGroupsReport.ALTER;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Change request) {
        List<String> lines = new ArrayList<>();
        request.add().forEach((user, groups) -> addLine(lines, "User:" + user + " added to", groups));
        request.remove().forEach((user, groups) -> addLine(lines, "User:" + user + " removed from", groups));
        addLine(lines, "activation of", request.activate());
        addLine(lines, "deactivation of", request.deactivate());
        return lines;
    }

    private static void addLine(List<String> lines, String change, List<String> groups) {
        if (!groups.isEmpty()) {
            lines.add(change + " Group:" + String.join(", Group:", groups));
        }
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Change request) {
        var command = new AlterUserGroups(request.add(), request.remove(), request.activate(), request.deactivate());
        return submitter.submit(context.access(), command, false).thenApply(error -> {
            if (error.isFailure()) {
                throw error.exception();
            }
            audited(request).forEach(change -> context.changed("acl", "groups", change));
            return new Empty();
        });
    }
}
