package io.millrace.standby.director;

import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.client.AdminResponses;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.MigrationException;
import io.millrace.standby.operation.PromoteStandbyOperation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/** Makes the primary the standby of this cluster, and waits until this cluster has all its records. Used by the director's thread. */
final class PlannedSwitch {
    /** Open transactions get this time to commit the records that they have. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Clusters clusters;
    private final Following following;
    private Set<String> held = Set.of();
    private OptionalLong heldNanos = OptionalLong.empty();

    PlannedSwitch(Clusters clusters, Following following) {
        this.clusters = clusters;
        this.following = following;
    }

    void round(StandbyLink link) {
        ClusterImage image = clusters.latest();
        List<TopicImage> copies = Clusters.marked(image, CopyMark::isCopy);
        Set<String> sourceIds = copies.stream()
                .map(topic -> StandbyMarks.of(image, topic.name()).sourceId())
                .collect(Collectors.toSet());
        if (heldNanos.isEmpty() || !held.containsAll(sourceIds)) {
            clusters.describePrimary(false);
            clusters.primary()
                    .admin()
                    .call(
                            CreateStandbyCall.TYPE,
                            new CreateStandbyCall.Request(
                                    link.reversed(clusters.ownId(), clusters.ownSettings()),
                                    List.copyOf(sourceIds),
                                    List.of()));
            held = sourceIds;
            heldNanos = OptionalLong.of(System.nanoTime());
            following.refresh();
        }
        Optional<Map<TopicPartition, Long>> reached = following.round(link);
        if (following.hasStoppedTopics()) {
            throw new MigrationException(
                    "The switch waits for topics that are not copied, and the primary takes no records. Repair them, or add --force");
        }
        ClusterImage after = clusters.latest();
        if (reached.isPresent()
                && Clusters.marked(after, CopyMark::isCopy).size() == copies.size()
                && isFinal(reached.get())) {
            following.deleteVanishedOffsets(reached.get().keySet());
            clusters.submit(PromoteStandbyOperation.stop(after, link, StandbyLink.Phase.STOPPED));
        }
    }

    /** The cut has shown that all leaders refuse records. Only the markers of open transactions can follow it. */
    private boolean isFinal(Map<TopicPartition, Long> cut) {
        Set<Long> open = clusters.primary().openTransactions(cut.keySet()).values().stream()
                .flatMap(List::stream)
                .map(ProducerState::producerId)
                .collect(Collectors.toSet());
        if (!open.isEmpty() && System.nanoTime() - heldNanos.orElseThrow() > GRACE_NANOS) {
            Admin admin = clusters.primary().admin();
            List<String> ids =
                    AdminResponses.await(admin.listTransactions(new ListTransactionsOptions().filterProducerIds(open))
                                    .all())
                            .stream()
                            .map(TransactionListing::transactionalId)
                            .toList();
            AdminResponses.await(admin.fenceProducers(ids).all());
        }
        return open.isEmpty() && Clusters.ends(clusters.primary(), cut.keySet()).equals(cut);
    }
}
