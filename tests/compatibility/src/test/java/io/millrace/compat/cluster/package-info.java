/**
 * Clusters of several brokers: joining, failover, feature levels, reassignments and their throttles, draining, and
 * recovery after the loss of disks or of the metadata quorum.
 */
@NullMarked
package io.millrace.compat.cluster;

import org.jspecify.annotations.NullMarked;
