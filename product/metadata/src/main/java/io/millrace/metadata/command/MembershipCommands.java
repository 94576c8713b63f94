package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.ChangeVoterEligibility;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RefusedCommandException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Applies commands that change the members of the cluster. */
final class MembershipCommands {
    private MembershipCommands() {}

    static Applied admit(ClusterImage image, AdmitBroker command) {
        if (!command.featureLevels().contains(image.featureLevel())) {
            throw new RefusedCommandException(
                    Errors.UNSUPPORTED_VERSION,
                    "The new broker supports feature levels "
                            + command.featureLevels().oldest() + " to "
                            + command.featureLevels().latest() + ", but the cluster is at level "
                            + image.featureLevel()
                            + ". Start it with the same version of Millrace as the other brokers");
        }
        int id = brokerId(image, command);
        @Nullable ClusterMember current = image.members().get(id);
        ClusterMember member = new ClusterMember(
                id, command.directory(), command.address(), command.rack(), current == null || current.mayVote());
        CommandResult result = new CommandResult.Admitted(id);
        return member.equals(current)
                ? new Applied(image, result)
                : ImageBuilder.of(image).member(member).done(result);
    }

    static Applied changeVoterEligibility(ClusterImage image, ChangeVoterEligibility command) {
        @Nullable ClusterMember current = image.members().get(command.brokerId());
        if (current == null || !current.directory().equals(command.directory())) {
            throw new RefusedCommandException(
                    Errors.VOTER_NOT_FOUND,
                    "The cluster has no broker " + command.brokerId() + " with data directory " + command.directory());
        }
        ClusterMember member = new ClusterMember(
                current.id(), current.directory(), current.address(), current.rack(), command.mayVote());
        if (member.equals(current)) {
            return new Applied(image, new CommandResult.Done());
        }
        ImageBuilder next = ImageBuilder.of(image).member(member);
        if (next.image().members().values().stream().noneMatch(ClusterMember::mayVote)) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Broker " + command.brokerId()
                            + " is the only possible voter of the metadata quorum. Add another one first");
        }
        return next.done();
    }

    /** A data directory keeps its id. A new one gets the requested id, or the smallest free one. */
    private static int brokerId(ClusterImage image, AdmitBroker command) {
        for (ClusterMember member : image.members().values()) {
            if (member.directory().equals(command.directory())) {
                requireSameId(member, command);
                return member.id();
            }
        }
        if (command.id() == AdmitBroker.ANY_ID) {
            return smallestFreeId(image);
        }
        @Nullable ClusterMember other = image.members().get(command.id());
        if (other != null) {
            throw new RefusedCommandException(
                    Errors.DUPLICATE_BROKER_REGISTRATION,
                    "Broker id " + command.id() + " belongs to the broker at " + other.address()
                            + ", which has another data directory. Set another node.id or none. If that broker is gone for"
                            + " good, run 'millrace cluster remove " + command.id()
                            + " --force', and start this one again");
        }
        return command.id();
    }

    private static void requireSameId(ClusterMember member, AdmitBroker command) {
        if (command.id() != AdmitBroker.ANY_ID && command.id() != member.id()) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "The data directory belongs to broker " + member.id() + ", not " + command.id() + ". Set node.id="
                            + member.id() + ", or use another data directory");
        }
    }

    /** Skips ids of removed brokers that still have replicas: a new broker would not have their records. */
    private static int smallestFreeId(ClusterImage image) {
        int id = 0;
        while (image.members().containsKey(id)
                || image.brokers().containsKey(id)
                || !image.replicas().topicsOn(id).isEmpty()) {
            id++;
        }
        return id;
    }
}
