package io.millrace.broker.cluster.join;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a joining broker takes the place of a member. It does so only at that member's address: there, the member cannot run any more.
 * Anywhere else it may be a copy of a broker that is only restarting.
 */
public sealed interface Succession {
    int NAMED_PARTITIONS_MAX = 5;

    /** The broker replaces no member. */
    record None() implements Succession {}

    /** The member has to be unregistered first. Its partitions keep the broker id as a replica. */
    record Replaces(int brokerId) implements Succession {}

    /** The broker cannot join, now or at all. */
    record Rejected(JoinResponse response) implements Succession {}

    /** @param atAddress the broker that answers at the address of the joining one, if it says so */
    static Succession of(ClusterImage image, AdmitBroker broker, Optional<IdentityProbe> atAddress) {
        if (atAddress.isPresent() && !atAddress.get().directory().equals(broker.directory())) {
            return new Rejected(new JoinResponse.Refused("another broker answers at its advertised address "
                    + broker.address() + ". If its data directory is a copy of that broker's, start it with an empty"
                    + " one. Give it an address of its own with --listen or advertised.listeners"));
        }
        @Nullable ClusterMember member = predecessor(image, broker);
        if (member == null || !broker.featureLevels().contains(image.featureLevel())) {
            return new None();
        }
        boolean hasItsLogs = NodeIdentity.isSuccessor(broker.directory(), member.directory());
        String address = lastAddress(image, member);
        if (!address.equals(broker.address())) {
            return hasItsLogs ? refuseCopy(member, address) : new None();
        }
        @Nullable BrokerRegistration last = image.brokers().get(member.id());
        if (last != null && !last.fenced()) {
            return new Rejected(new JoinResponse.Retry("the last run of broker " + member.id() + " is not fenced yet"));
        }
        List<String> atRisk = hasItsLogs ? List.of() : lastCompleteReplicas(image, member.id());
        return atRisk.isEmpty() ? new Replaces(member.id()) : refuseLoss(member, atRisk);
    }

    /** The reason why a second process with the identity of a running broker cannot start. */
    static String describeCopy(int brokerId, String address) {
        return "its data directory is a copy of that of broker " + brokerId + ", which runs at " + address
                + ". To add a broker, start it with an empty one";
    }

    private static @Nullable ClusterMember predecessor(ClusterImage image, AdmitBroker broker) {
        if (image.members().values().stream().anyMatch(each -> each.directory().equals(broker.directory()))) {
            return null; // it repeats a request that has succeeded
        }
        if (broker.id() != AdmitBroker.ANY_ID) {
            return image.members().get(broker.id());
        }
        return image.members().values().stream()
                .filter(each -> lastAddress(image, each).equals(broker.address()))
                .findFirst()
                .orElse(null);
    }

    /** The address of its last registration. A copy can change that of the member before it learns that it is outdated. */
    private static String lastAddress(ClusterImage image, ClusterMember member) {
        @Nullable BrokerRegistration last = image.brokers().get(member.id());
        return last == null || last.endpoints().isEmpty()
                ? member.address()
                : last.endpoints().getFirst().address();
    }

    private static Succession refuseCopy(ClusterMember member, String address) {
        return new Rejected(new JoinResponse.Refused("its data directory is an older or damaged copy of that of broker "
                + member.id() + ", which belongs at " + address
                + ". To add a broker, start it with an empty data directory. If the broker at that address is gone for"
                + " good and this copy is to replace it, run 'millrace cluster remove " + member.id()
                + " --force', and start this one again"));
    }

    private static Succession refuseLoss(ClusterMember member, List<String> partitions) {
        return new Rejected(new JoinResponse.Refused("broker " + member.id()
                + " had another data directory, with the last complete replicas of "
                + Amounts.firstOf(partitions, NAMED_PARTITIONS_MAX)
                + ". Is its disk mounted? If the disk is lost, run 'millrace cluster remove " + member.id()
                + " --force', and start this broker again with node.id=" + member.id()
                + ". To add it as a new broker instead, set another node.id"));
    }

    private static List<String> lastCompleteReplicas(ClusterImage image, int brokerId) {
        List<String> partitions = new ArrayList<>();
        for (TopicImage topic : image.topicsWithLogsOn(brokerId)) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                PartitionImage partition = topic.partitions().get(index);
                if (partition.mayBeCompleteOn(brokerId)
                        && Stream.concat(partition.inSync().stream(), partition.recovery().eligible().stream())
                                .allMatch(complete -> complete == brokerId)) {
                    partitions.add(topic.name() + "-" + index);
                }
            }
        }
        return partitions;
    }
}
