package io.millrace.admin;

import io.millrace.api.admin.DescribeLoginCall;
import io.millrace.api.admin.DescribeLoginCall.Login;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.command.UserGroupCommands;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.security.acl.ClientAccess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Tells a client its own name, groups and address. It needs no permission, because it reveals nothing about others. */
public record DescribeLoginOperation(MetadataLog metadata) implements Operation<Empty, DescribeLoginCall.Login> {
    @Override
    public OperationType<Empty, Login> type() {
        return DescribeLoginCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Login> run(OperationContext context, Empty request) {
        ClientAccess access = context.access();
        UserGroups stored = UserGroupCommands.in(metadata.image());
        return CompletableFuture.completedFuture(new Login(
                access.principal().toString(),
                TokenPrincipal.displayName(access.login()),
                Stream.concat(
                                TokenPrincipal.groups(access.login()).stream(),
                                stored.ofUser(access.principal().getName()).stream())
                        .distinct()
                        .sorted()
                        .toList(),
                access.isUnrestricted(),
                access.host()));
    }
}
