package io.millrace.standby.machine;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.ProbeClusterCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.TopicImage;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.records.PartitionRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * One effect of the state machine, with the decision that follows from its result. A step that fails ends the round. It may have had its
 * effect, so each can be repeated.
 */
public sealed interface Step {
    enum Side {
        OWN,
        OTHER
    }

    enum Bound {
        START,
        STABLE,
        END
    }

    /**
     * @param problem a sentence, or empty if the round has succeeded
     * @param isOfLogin whether the problem is a cluster that has refused the login of the link
     */
    record End(String problem, boolean isOfLogin, long pauseMs) implements Step {
        /** The state has changed, so the next round has new work. */
        public static final End AGAIN = after(0);

        static final long PAUSE_MS = 500;

        /** The round has succeeded, and the next one begins after a pause. */
        static End after(long pauseMs) {
            return new End("", false, pauseMs);
        }

        static End blocked(String problem) {
            return new End(problem, false, PAUSE_MS);
        }
    }

    // ---- the roles

    /** Applies metadata commands in this cluster, one after the other. */
    record Submit(List<MetadataCommand> commands, Supplier<Step> then) implements Step {}

    record Describe(DescribePrimaryCall.Request request, Function<DescribePrimaryCall.Primary, Step> then)
            implements Step {}

    record ReadStatus(Side side, Function<StandbyStatus, Step> then) implements Step {}

    /** The result is the reason why the other cluster cannot reach this one, or empty text. */
    record Probe(ProbeClusterCall.Request request, Function<String, Step> then) implements Step {}

    record Hold(CreateStandbyCall.Request request, Supplier<Step> then) implements Step {}

    record Announce(AnnounceRoleCall.Request request, Supplier<Step> then) implements Step {}

    /** Raises the primary's count of copies, unless it is below the known one. The result is that count. */
    record Count(long known, Function<Long, Step> then) implements Step {}

    // ---- logs and transactions

    /** The result lacks the partitions that are not available. */
    record ReadOffsets(
            Side side, Bound bound, List<TopicPartition> partitions, Function<Map<TopicPartition, Long>, Step> then)
            implements Step {}

    /** The result has the primary's first offset at or after each time, or -1. It lacks the partitions that are not available. */
    record FindTimes(Map<TopicPartition, Long> timesMs, Function<Map<TopicPartition, Long>, Step> then)
            implements Step {}

    /** The result has the bytes of this cluster's partitions on its disks. It lacks the partitions that are not available. */
    record ReadSizes(Function<Map<TopicPartition, Long>, Step> then) implements Step {}

    record ReadProducers(
            Side side, List<TopicPartition> partitions, Function<Map<TopicPartition, List<ProducerState>>, Step> then)
            implements Step {}

    /**
     * Finds the ids of the producers whose open transactions have sent certain offsets.
     *
     * @param counts gets the group and the topic of an offset
     */
    record FindOffsetTransactions(Side side, BiPredicate<String, String> counts, Function<Set<Long>, Step> then)
            implements Step {}

    /** The result has the offset of the first commit marker in each of this cluster's ranges, or else its end. */
    record FindCommits(List<PartitionRange> ranges, Function<Map<TopicPartition, Long>, Step> then) implements Step {}

    /**
     * Ends the transactions of producers, and raises their epochs.
     *
     * @param producerIds empty for all that have a transactional id
     */
    record Fence(Side side, Optional<Set<Long>> producerIds, Supplier<Step> then) implements Step {}

    record Abort(List<AbortTransactionSpec> transactions, Supplier<Step> then) implements Step {}

    record Purge(Map<TopicPartition, Long> starts, Supplier<Step> then) implements Step {}

    // ---- cuts and groups

    record TakeCut(Side side, List<String> topicIds, Function<ClusterCut, Step> then) implements Step {}

    /** Reads a cluster's groups without their finished jobs. Unlike a cut, it works while partitions are offline, and leaves out their groups. */
    record ReadGroups(Side side, Function<List<GroupProgress>, Step> then) implements Step {}

    record ReadSavedCut(Function<SavedCut, Step> then) implements Step {}

    /** Changes some partitions of the saved cut, all or none. */
    record SaveCut(SavedCut changes, Supplier<Step> then) implements Step {}

    record DeleteSavedCut(Supplier<Step> then) implements Step {}

    /** The result has the names of the groups that have refused, usually because they have members. */
    record EditGroups(List<GroupEdit> edits, Function<List<String>, Step> then) implements Step {}

    record RemoveMembers(List<String> groups, Supplier<Step> then) implements Step {}

    /** Deletes those of these groups that have neither offsets nor members. */
    record DeleteUnusedGroups(List<String> groups, Supplier<Step> then) implements Step {}

    /** Keeps the offsets of groups from expiring. */
    record RenewGroups(List<GroupProgress> groups, Supplier<Step> then) implements Step {}

    // ---- topics, policies and schemas

    /** The result lacks the topics that the primary has deleted meanwhile. */
    record ReadTopics(List<String> names, Function<List<TopicDefinition>, Step> then) implements Step {}

    record ReadDefaults(Side side, Function<BrokerDefaults, Step> then) implements Step {}

    /** Creates topics, or gives them these partitions and settings. The result has a reason for each that this cluster refuses. */
    record CopyTopics(List<TopicDefinition> topics, Function<Map<String, String>, Step> then) implements Step {}

    record DeleteTopics(List<TopicImage> topics, Supplier<Step> then) implements Step {}

    record ReadPolicies(Side side, Function<ClusterPolicies, Step> then) implements Step {}

    /** The result has the configuration of the primary's share groups that read some of these topics. */
    record ReadQueues(Set<String> topics, Function<Map<ConfigResource, Map<String, String>>, Step> then)
            implements Step {}

    /** @param replaced the policies of this cluster that are changed or removed if the wanted ones differ */
    record CopyPolicies(ClusterPolicies wanted, ClusterPolicies replaced, Supplier<Step> then) implements Step {}

    record FindSchemaChange(Function<SchemaState, Step> then) implements Step {}

    /**
     * @param hasChanged whether the primary has changed its schemas since they were last copied
     * @param refusedVersions labels of this cluster's versions whose schemas the primary lacks, and did not take at that copy
     */
    record SchemaState(boolean hasChanged, List<String> refusedVersions) {}

    /**
     * @param replaces whether the primary's schema replaces another one under the same id
     * @param then gets whether the primary had changed its schemas
     * @param ifConflict gets a sentence if an id stands for different schemas in the two clusters
     */
    record CopySchemas(boolean replaces, Function<Boolean, Step> then, Function<String, Step> ifConflict)
            implements Step {}
}
