package io.millrace.restore;

import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.replication.Replicas;

/** The parts of a broker from which restore points get their contents. */
public record PointSources(
        MetadataLog metadata,
        EffectiveConfig config,
        Replicas replicas,
        GroupCoordinator groups,
        ShareStateStore shareStates,
        TransactionCoordinator transactions,
        PointSchemas schemas) {}
