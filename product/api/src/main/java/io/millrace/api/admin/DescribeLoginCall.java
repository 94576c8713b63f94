package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;

/** Tells a client its own name, groups and address. */
public final class DescribeLoginCall {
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

    private DescribeLoginCall() {}
}
