/**
 * The start of a broker whose cluster is below the oldest feature level that this version can run. {@link
 * io.millrace.broker.cluster.upgrade.ClusterMigration} has the steps. For the reasons see docs/decisions/0091-old-clusters-migrate-at-startup.md.
 */
@NullMarked
package io.millrace.broker.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
