package io.millrace.metadata;

import org.apache.kafka.common.protocol.Errors;

/**
 * Feature levels of the cluster. Every broker must apply a command with the same result, so new behaviour is only used after all brokers
 * support it and the level of the cluster has been raised.
 */
public final class FeatureLevel {
    /** The level of the previous release, and the lowest at which a cluster serves clients. */
    public static final int OLDEST = 11;

    /** A single broker, which registers unfenced. Only its restarts change leader epochs. */
    public static final int SINGLE_NODE = 1;

    /** Fencing, changes of in-sync replicas, eligible leader replicas, elections, reassignments and log directories. */
    public static final int CLUSTER = 2;

    /** Commands of a controller are rejected after another controller has been elected. */
    public static final int CONTROLLER_TERMS = 3;

    /** Users with SCRAM credentials. */
    public static final int USERS = 4;

    /**
     * Brokers report replicas that they have lost with a log directory, or with all their disks. Replicas can return to the in-sync
     * replicas after their log directory has been removed.
     */
    public static final int LOST_REPLICAS = 5;

    /** ACLs, client quotas, delegation tokens and versions of Kafka features. */
    public static final int ACCESS = 6;

    /**
     * Repair of damaged records, automatic moves of replicas, maintenance, deleted topics that can be restored, and observers outside
     * the Raft group.
     */
    public static final int SELF_REPAIR = 7;

    /** Tiered storage and restore points. */
    public static final int TIERED_STORAGE = 8;

    /** The schema registry, and the validation of records against it. */
    public static final int SCHEMAS = TIERED_STORAGE;

    /** Replicas that have lost records, or have a full disk, give up their leadership. Unknown logs can be adopted. */
    public static final int DISK_FAULTS = 9;

    /** The controller executes the plans of drains and rebalances. A changed reassignment remembers its original replicas. */
    public static final int REQUESTED_MOVES = DISK_FAULTS;

    /** Share groups with back-off, delay and key order, and the redrive of dead letters. */
    public static final int QUEUES = DISK_FAULTS;

    /** Clusters use different producer ids, and no id is used again after a loss. */
    public static final int IDENTITIES = 10;

    /** ACLs for groups of users. Dead letters are written with the permissions of the user that has directed them. */
    public static final int USER_GROUPS = IDENTITIES;

    /** The controller takes over the reassignments of a topic that is undeleted. A deletion keeps more of them. */
    public static final int RESTORED_MOVES = IDENTITIES;

    /** The controller demotes a broker that is much slower than the others. */
    public static final int SLOW_BROKERS = 11;

    /** A cluster can be the standby of another, or its primary. */
    public static final int STANDBY = SLOW_BROKERS;

    /** A migrated or restored topic names its source. */
    public static final int TOPIC_ORIGINS = SLOW_BROKERS;

    /** Topics can prefer a rack for their leaders, and replicate through the bucket. Consumers of a new cluster read in their rack. */
    public static final int RACK_TRAFFIC = SLOW_BROKERS;

    /** Limits for the topics, groups, transactional ids and subjects with a prefix. */
    public static final int TEAM_LIMITS = SLOW_BROKERS;

    /** Internal state is stored in the typed parts of {@link StateParts}, and no longer under hidden configuration keys. */
    public static final int TYPED_STATE = 12;

    /**
     * The highest level that this version supports. {@code -Dmillrace.feature.level=N} lowers it, so that older versions can join a new
     * cluster.
     */
    public static final int LATEST =
            Math.clamp(Integer.getInteger("millrace.feature.level", TYPED_STATE), SINGLE_NODE, TYPED_STATE);

    private FeatureLevel() {}

    /** @throws RefusedCommandException if the cluster is below this level */
    public static void require(ClusterImage image, int level) {
        if (image.featureLevel() < level) {
            throw new RefusedCommandException(Errors.UNSUPPORTED_VERSION, tooLowMessage("The request", level, image));
        }
    }

    /** Returns the message for a feature that needs a higher level than the cluster has. */
    public static String tooLowMessage(String feature, int level, ClusterImage image) {
        return feature + " needs feature level " + level + ", but the cluster is at level " + image.featureLevel()
                + ". 'millrace cluster upgrade' shows how to raise it";
    }
}
