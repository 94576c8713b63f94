package io.millrace.admin;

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
public record DescribeLoginOperation(MetadataLog metadata) implements Operation<Empty, DescribeLoginOperation.Login> {
    public static final OperationType<Empty, Login> TYPE =
            OperationType.json("DescribeLogin", Empty.class, Login.class);

    /**
     * @param principal as ACLs name it
     * @param name for people; empty if the token has none, or there is no token
     * @param groups those of the token, and those that the cluster stores
     * @param isUnrestricted whether ACLs do not apply to the user
     * @param host the client's address, as ACLs name it
     */
    public record Login(String principal, String name, List<String> groups, boolean isUnrestricted, String host) {}

    @Override
    public OperationType<Empty, Login> type() {
        return TYPE;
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
