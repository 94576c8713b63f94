/**
 * The common part of migrate, backup and restore. {@code SnapshotReader} describes a cluster as a {@code ClusterSnapshot}.
 * {@code ClusterCopy} brings a target to that state: topics, then records, then group offsets, then policies.
 * {@code OriginRules} and {@code ConnectorChanges} decide without I/O. {@code StoppedTopics} keeps a failure to its topic.
 */
@NullMarked
package io.millrace.migration.cluster;

import org.jspecify.annotations.NullMarked;
