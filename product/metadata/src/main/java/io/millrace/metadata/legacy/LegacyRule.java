package io.millrace.metadata.legacy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;

/**
 * The rules by which commands had another result at an old feature level. They must never change, so that the replay of an old metadata log
 * gives the same image.
 */
public enum LegacyRule {
    /** A registration follows {@link SingleNodeRegistration}, and a change of the configuration elects no leader. */
    SINGLE_NODE_ELECTIONS(LegacyLevel.CLUSTER),

    /** A replica stays assigned to a log directory that its broker no longer has, and cannot be reported as lost. */
    NO_LOST_REPLICAS(LegacyLevel.LOST_REPLICAS),

    /** Setting {@code super.users} does not turn on the enforcement of ACLs. */
    NO_ENFORCEMENT(LegacyLevel.ACCESS),

    /** A new cluster does not repair and balance by default, and a failed disk is not recorded for a repair. */
    NO_AUTOMATIC_MOVES(LegacyLevel.SELF_REPAIR),

    /** The state of tiered storage does not follow the topics. */
    NO_TIERED_STORAGE(LegacyLevel.TIERED_STORAGE),

    /** A changed reassignment takes the replicas that were being added for original ones. */
    FORGETS_ORIGINAL_REPLICAS(LegacyLevel.DISK_FAULTS),

    /** A leader cannot propose in-sync replicas without itself. */
    NO_HANDOVER(LegacyLevel.DISK_FAULTS),

    /** A deleted topic leaves no trace in the image. */
    NO_PROOF_OF_DELETION(LegacyLevel.DISK_FAULTS),

    /** The default of {@code min.insync.replicas} in a new cluster is 1 for all partitions. */
    ONE_IN_SYNC_REPLICA_BY_DEFAULT(LegacyLevel.DISK_FAULTS),

    /** Deleting a topic drops its added replicas even if they are needed. Restoring it does not resume its reassignments. */
    DELETION_DROPS_MOVES(LegacyLevel.IDENTITIES),

    /** ACLs and {@code super.users} can name groups, but all groups are inactive. */
    NO_USER_GROUPS(LegacyLevel.IDENTITIES),

    /** The cluster does not store which user has set the dead-letter topic of a group. */
    NO_DEAD_LETTER_USERS(LegacyLevel.IDENTITIES),
    /** The consumers of a new cluster read from leaders, whatever their rack. */
    NO_READS_IN_RACK_BY_DEFAULT(FeatureLevel.OLDEST);

    private final int firstLevelWithout;

    LegacyRule(int firstLevelWithout) {
        this.firstLevelWithout = firstLevelWithout;
    }

    public boolean appliesAt(int level) {
        return level < firstLevelWithout;
    }

    public boolean appliesTo(ClusterImage image) {
        return appliesAt(image.featureLevel());
    }
}
