package io.millrace.broker.api.cluster;

import io.millrace.broker.api.CommandResults;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.MetadataCommand.ChangeVoterEligibility;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.controller.QuorumState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Makes brokers eligible or ineligible as voters of the metadata quorum. The result is available when the decision is
 * durable; the quorum changes shortly after that.
 */
record VoterChanges(MetadataLog metadata, Supplier<CompletableFuture<QuorumState>> quorum) {

    /** A broker with its metadata directory. The same broker with a new directory is a different voter. */
    record Voter(int id, Uuid directory) {}

    /** @param clusterId that the client expects; null to accept any cluster */
    Optional<ApiError> clusterIdError(@Nullable String clusterId) {
        String current = metadata.image().clusterId().toString();
        return clusterId == null || clusterId.equals(current)
                ? Optional.empty()
                : Optional.of(new ApiError(
                        Errors.INCONSISTENT_CLUSTER_ID,
                        "The given id \"" + clusterId + "\" doesn't match the cluster id \"" + current + "\"."));
    }

    private boolean isEligible(Voter voter) {
        @Nullable ClusterMember broker = metadata.image().members().get(voter.id());
        return broker != null && broker.directory().equals(voter.directory()) && broker.mayVote();
    }

    CompletableFuture<ApiError> setEligible(Voter voter, boolean eligible) {
        return quorum.get().thenCompose(state -> {
            boolean isVoter = state.members().stream()
                    .anyMatch(member -> member.votes()
                            && member.brokerId() == voter.id()
                            && member.directory().equals(voter.directory()));
            if (isVoter == eligible) {
                return CompletableFuture.completedFuture(
                        new ApiError(eligible ? Errors.DUPLICATE_VOTER : Errors.VOTER_NOT_FOUND));
            }
            if (eligible && isEligible(voter)) {
                return CompletableFuture.completedFuture(new ApiError(
                        Errors.INVALID_REQUEST,
                        "Broker " + voter.id()
                                + " is already eligible. The cluster chooses 1, 2, 3 or 5 voters among its eligible"
                                + " brokers. To make this broker a voter, remove another one."));
            }
            return CommandResults.submit(metadata, new ChangeVoterEligibility(voter.id(), voter.directory(), eligible));
        });
    }
}
