package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.controller.QuorumState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * AddRaftVoter, versions 0 and 1 (KIP-853). The cluster chooses its voters automatically; this request makes a broker
 * eligible again that RemoveRaftVoter has excluded. The voter uses the endpoints that the broker has registered, not
 * those of the request.
 */
public record AddRaftVoterHandler(MetadataLog metadata, Supplier<CompletableFuture<QuorumState>> quorum)
        implements ApiHandler<AddRaftVoterRequestData> {

    @Override
    public Class<AddRaftVoterRequestData> requestType() {
        return AddRaftVoterRequestData.class;
    }

    @Override
    public CompletionStage<AddRaftVoterResponseData> handle(RequestContext context, AddRaftVoterRequestData request) {
        var changes = new VoterChanges(metadata, quorum);
        VoterChanges.Voter voter = new VoterChanges.Voter(request.voterId(), request.voterDirectoryId());
        return changes.clusterIdError(request.clusterId())
                .or(() -> endpointsError(request))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> changes.setEligible(voter, true))
                .thenApply(error -> new AddRaftVoterResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(CommandResults.errorMessage(error)));
    }

    private static Optional<ApiError> endpointsError(AddRaftVoterRequestData request) {
        return request.listeners().isEmpty()
                ? Optional.of(new ApiError(
                        Errors.INVALID_REQUEST, "Add voter request didn't include the endpoint of the voter."))
                : Optional.empty();
    }
}
