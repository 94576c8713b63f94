package io.millrace.standby.director;

import com.google.common.hash.Hashing;
import io.millrace.api.standby.DescribePrimaryCall.Credential;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.standby.operation.CountCopyOperation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Copies the topics and policies of the primary, unless it has lost metadata that this cluster has copied. Used by the director's thread. */
final class MetadataFollowing {
    private final Clusters clusters;
    private final CopiedTopics topics;

    /** Empty if the link has only some topics. */
    private final Optional<PolicyFollowing> policies;

    /** Spares the primary a change in each round while the copy fails. */
    private Optional<Counted> counted = Optional.empty();

    private record Counted(long state, long count) {}

    MetadataFollowing(Clusters clusters, CopiedTopics topics, StandbyLink link) {
        this.clusters = clusters;
        this.topics = topics;
        this.policies = link.included().isEmpty() ? Optional.of(new PolicyFollowing(clusters, link)) : Optional.empty();
    }

    ClusterPolicies policies() {
        return policies.map(PolicyFollowing::policies).orElse(ClusterPolicies.NONE);
    }

    /** @throws MigrationException if the primary has lost metadata */
    void requireHistory(long primaryCount) {
        if (primaryCount < clusters.progress().count()) {
            counted = Optional.empty();
            throw new MigrationException(
                    "The primary has lost metadata, as after a start from an older copy of its disks. Only new records are copied, and nothing is deleted."
                            + " To keep the topics, users and ACLs of this cluster, run 'millrace standby promote --force'. To take the primary's, run 'millrace standby create' again");
        }
    }

    /** @param primary with its details */
    void copy(StandbyLink link, Primary primary, long nowMs) {
        // The defaults are read first, so that a topic keeps its retention before a shorter default arrives.
        policies.ifPresent(PolicyFollowing::read);
        primary.progress().ifPresent(this::takeOver);
        CopyProgress stored = clusters.progress();
        long state = state(primary);
        boolean hasChanged = stored.count() == 0 || state != stored.state();
        long count = hasChanged ? count(stored, state) : stored.count();
        topics.update(link, primary, nowMs);
        Set<Long> known = Set.copyOf(stored.digests());
        policies.ifPresent(each -> each.copy(primary, name -> known.contains(digest(name))));
        if (hasChanged) {
            List<Long> digests = policies.map(each ->
                            each.names(primary).map(MetadataFollowing::digest).toList())
                    .orElse(stored.digests());
            clusters.submit(StandbyMarks.store(stored.withMetadata(count, state, digests)));
            counted = Optional.empty();
        }
    }

    /** A former primary has all that its standby had copied, and removes what that has removed since. */
    private void takeOver(CopyProgress ofFormerStandby) {
        CopyProgress stored = clusters.progress();
        CopyProgress both = stored.withMetadata(
                        stored.count(),
                        stored.state(),
                        Stream.concat(stored.digests().stream(), ofFormerStandby.digests().stream())
                                .distinct()
                                .toList())
                .completeAt(Math.max(stored.completeMs(), ofFormerStandby.completeMs()));
        if (!both.equals(stored)) {
            clusters.submit(StandbyMarks.store(both));
        }
    }

    private long count(CopyProgress stored, long state) {
        if (counted.filter(earlier -> earlier.state() == state).isEmpty()) {
            long count = clusters.primary()
                    .admin()
                    .call(CountCopyOperation.TYPE, new CountCopyOperation.Count(clusters.ownId(), stored.count()))
                    .value();
            requireHistory(count);
            counted = Optional.of(new Counted(state, count));
        }
        return counted.orElseThrow().count();
    }

    /** A sum does not depend on the order. */
    private long state(Primary primary) {
        ClusterPolicies read = policies();
        return Stream.<Stream<?>>of(
                        primary.topics().values().stream().map(topic -> topic.id() + ' ' + topic.partitions()),
                        primary.users().stream().map(Credential::salt),
                        read.entryNames(),
                        Stream.of("quotas " + read.quotas().hashCode(), "settings " + primary.settings()))
                .flatMap(parts -> parts)
                .mapToLong(part -> digest(part.toString()))
                .sum();
    }

    private static long digest(String name) {
        return Hashing.sha256().hashString(name, StandardCharsets.UTF_8).asLong();
    }
}
