/**
 * {@code millrace cluster}: status, membership, rebalancing and recovery.
 *
 * <pre>
 * ClusterStatusCommand                       ClusterDescription, FeatureLevels
 * ClusterRebalanceCommand, ClusterDrainCommand
 *   1. ClusterLayout                         reads the placement of all replicas
 *   2. io.millrace.metadata.balance          plans the moves
 *   3. ReassignmentCommand                   hands them to the controller, or to ReassignmentRun if that cannot execute plans
 * </pre>
 */
@NullMarked
package io.millrace.cli.cluster;

import org.jspecify.annotations.NullMarked;
