package io.millrace.coordinator.group.consumer;

/**
 * {@code group.consumer.migration.policy}: whether a group with members can change between the classic and the consumer
 * protocol. An empty group always can.
 */
public enum MigrationPolicy {
    BIDIRECTIONAL,
    UPGRADE,
    DOWNGRADE,
    DISABLED;

    public boolean allowsUpgrade() {
        return this == BIDIRECTIONAL || this == UPGRADE;
    }

    public boolean allowsDowngrade() {
        return this == BIDIRECTIONAL || this == DOWNGRADE;
    }
}
