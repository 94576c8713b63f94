package io.millrace.admin;

import io.millrace.api.admin.CheckPasswordsCall;
import io.millrace.api.admin.CheckPasswordsCall.Candidate;
import io.millrace.api.admin.CheckPasswordsCall.Request;
import io.millrace.api.admin.CheckPasswordsCall.Response;
import io.millrace.api.admin.CheckPasswordsCall.Result;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.protocol.operation.OperationType;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Compares passwords without receiving them. A client calls it once for the salts, and then with the stored keys that it has computed.
 * That allows guessing, so it needs the permission with which the client could set these passwords.
 */
public record CheckPasswordsOperation(MetadataLog metadata) implements Operation<Request, CheckPasswordsCall.Response> {
    @Override
    public OperationType<Request, Response> type() {
        return CheckPasswordsCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) {
        if (request.candidates().size() > CheckPasswordsCall.CANDIDATES_MAX) {
            throw new InvalidRequestException("A request can compare " + CheckPasswordsCall.CANDIDATES_MAX
                    + " passwords, not " + request.candidates().size() + ". Send several requests.");
        }
        ClusterImage image = CommandResults.latestImage(metadata).join();
        return CompletableFuture.completedFuture(new Response(request.candidates().stream()
                .flatMap(candidate -> Optional.ofNullable(image.users().get(candidate.user()))
                        .map(credentials -> credentials.get(candidate.mechanism()))
                        .map(stored -> compare(candidate, stored))
                        .stream())
                .toList()));
    }

    private static Result compare(Candidate candidate, StoredScramCredential stored) {
        Base64.Encoder base64 = Base64.getEncoder();
        boolean matches = MessageDigest.isEqual(
                base64.encode(stored.storedKey()), candidate.storedKey().getBytes(StandardCharsets.UTF_8));
        return new Result(
                candidate.user(),
                candidate.mechanism(),
                base64.encodeToString(stored.salt()),
                stored.iterations(),
                matches);
    }
}
