/**
 * {@code millrace cluster}: status, membership, rebalancing and recovery.
 *
 * <pre>
 * ClusterStatusCommand                       ClusterDescription, FeatureLevels
 * ClusterRebalanceCommand, ClusterDrainCommand
 *   1. ClusterLayout                         reads the placement of all replicas
 *   2. io.millrace.metadata.balance          plans the moves
 *   3. ReassignmentRun                       executes them, with ReassignmentQueue and ReassignmentThrottle
 * </pre>
 */
@NullMarked
package io.millrace.cli.cluster;

import org.jspecify.annotations.NullMarked;
