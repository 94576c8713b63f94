package io.millrace.broker.api.users;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StoredScramCredential;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * DescribeUserScramCredentials, version 0 (KIP-554): lists users with their mechanisms and iterations, but no password
 * data.
 */
public record DescribeUserScramCredentialsHandler(MetadataLog metadata)
        implements ApiHandler<DescribeUserScramCredentialsRequestData> {
    @Override
    public Class<DescribeUserScramCredentialsRequestData> requestType() {
        return DescribeUserScramCredentialsRequestData.class;
    }

    @Override
    public CompletionStage<DescribeUserScramCredentialsResponseData> handle(
            RequestContext context, DescribeUserScramCredentialsRequestData request) {
        Map<String, Integer> occurrences = new TreeMap<>();
        @Nullable List<UserName> requestedUsers = request.users();
        if (requestedUsers == null || requestedUsers.isEmpty()) {
            metadata.image().users().keySet().forEach(user -> occurrences.put(user, 1));
        } else {
            requestedUsers.forEach(user -> occurrences.merge(user.name(), 1, Integer::sum));
        }
        DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
        occurrences.forEach(
                (user, count) -> response.results().add(count == 1 ? describe(user) : duplicateError(user)));
        return CompletableFuture.completedFuture(response);
    }

    private DescribeUserScramCredentialsResult describe(String user) {
        DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(user);
        @Nullable
        Map<ScramMechanism, StoredScramCredential> credentials =
                metadata.image().users().get(user);
        if (credentials == null) {
            return result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code())
                    .setErrorMessage("Attempt to describe a user credential that does not exist: " + user);
        }
        new TreeMap<>(credentials)
                .forEach((mechanism, credential) -> result.credentialInfos()
                        .add(new CredentialInfo()
                                .setMechanism(mechanism.type())
                                .setIterations(credential.iterations())));
        return result;
    }

    private static DescribeUserScramCredentialsResult duplicateError(String user) {
        return new DescribeUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(Errors.DUPLICATE_RESOURCE.code())
                .setErrorMessage(
                        "Cannot describe SCRAM credentials for the same user twice in a single request: " + user);
    }
}
