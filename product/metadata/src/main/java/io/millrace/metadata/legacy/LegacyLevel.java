package io.millrace.metadata.legacy;

/** The feature levels that occur only in stored metadata. A cluster leaves them before it serves clients. */
public final class LegacyLevel {
    /** A single broker, which registers unfenced. Only its restarts change leader epochs. */
    public static final int SINGLE_NODE = 1;

    /** Fencing, changes of in-sync replicas, eligible leader replicas, elections, reassignments and log directories. */
    public static final int CLUSTER = 2;

    /** Users with SCRAM credentials. */
    public static final int USERS = 4;

    /** Brokers report replicas that they have lost with a log directory, or with all their disks. */
    public static final int LOST_REPLICAS = 5;

    /** ACLs, client quotas, delegation tokens and versions of Kafka features. */
    public static final int ACCESS = 6;

    /** Repair of damaged records, automatic moves of replicas, maintenance, deleted topics that can be restored, and observers. */
    public static final int SELF_REPAIR = 7;

    /** Tiered storage and restore points. */
    public static final int TIERED_STORAGE = 8;

    /** Handovers of leaders that have lost records, adoption of unknown logs, and plans of drains and rebalances. */
    public static final int DISK_FAULTS = 9;

    /** Producer ids that differ between clusters, and groups of users. */
    public static final int IDENTITIES = 10;

    private LegacyLevel() {}
}
