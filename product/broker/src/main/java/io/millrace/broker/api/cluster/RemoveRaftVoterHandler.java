package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.controller.QuorumState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;

/**
 * RemoveRaftVoter, version 0 (KIP-853). The broker remains an observer of the quorum and is not chosen as a voter until
 * AddRaftVoter. If there is another eligible broker, it becomes a voter instead.
 */
public record RemoveRaftVoterHandler(MetadataLog metadata, Supplier<CompletableFuture<QuorumState>> quorum)
        implements ApiHandler<RemoveRaftVoterRequestData> {

    @Override
    public Class<RemoveRaftVoterRequestData> requestType() {
        return RemoveRaftVoterRequestData.class;
    }

    @Override
    public CompletionStage<RemoveRaftVoterResponseData> handle(
            RequestContext context, RemoveRaftVoterRequestData request) {
        var changes = new VoterChanges(metadata, quorum);
        VoterChanges.Voter voter = new VoterChanges.Voter(request.voterId(), request.voterDirectoryId());
        return changes.clusterIdError(request.clusterId())
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> changes.setEligible(voter, false))
                .thenApply(error -> new RemoveRaftVoterResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(CommandResults.errorMessage(error)));
    }
}
