package io.millrace.admin;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.broker.access.Administrators;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.command.UserGroupCommands;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Describes the groups of users. It needs the permission that listing users and ACLs needs. */
public record DescribeUserGroupsOperation(MetadataLog metadata, Administrators administrators)
        implements Operation<Empty, UserGroupsReport> {
    @Override
    public OperationType<Empty, UserGroupsReport> type() {
        return UserGroupsReport.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.DESCRIBE);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public CompletableFuture<UserGroupsReport> run(OperationContext context, Empty request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        UserGroups groups = UserGroupCommands.in(image);
        return CompletableFuture.completedFuture(new UserGroupsReport(
                true,
                administrators.readsTokenGroups(),
                groups.sorted(),
                groups.inactive().stream().sorted().toList(),
                administrators.superGroups(image).stream().sorted().toList()));
    }
}
