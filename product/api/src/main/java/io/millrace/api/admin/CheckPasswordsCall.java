package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import java.util.List;
import org.apache.kafka.clients.admin.ScramMechanism;

/** Compares passwords without receiving them. */
public final class CheckPasswordsCall {
    public static final int CANDIDATES_MAX = 200;
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("CheckPasswords", Request.class, Response.class);

    /** @param storedKey in Base64, or empty to ask for the salt */
    public record Candidate(String user, ScramMechanism mechanism, String storedKey) {}

    public record Request(List<Candidate> candidates) {}

    /** @param salt in Base64 */
    public record Result(String user, ScramMechanism mechanism, String salt, int iterations, boolean matches) {}

    /** @param results for those candidates whose user has a credential for the mechanism */
    public record Response(List<Result> results) {}

    private CheckPasswordsCall() {}
}
