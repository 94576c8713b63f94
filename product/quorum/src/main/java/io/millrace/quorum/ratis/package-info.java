/**
 * The metadata log of a cluster, on Apache Ratis. The voters are a Raft group, whose leader is the active controller. The other brokers are
 * observers ({@link io.millrace.quorum.ratis.observer}).
 *
 * <pre>
 * submit -> {@link io.millrace.quorum.ratis.PendingCommands} -> QuorumPeer -> Raft log of the leader and of a majority
 *      -> MetadataStateMachine or MetadataObserver -> {@link io.millrace.quorum.ratis.state.QuorumLogState#apply}
 *      -> listeners, then the future on the broker that submitted the command
 *
 * DATA/meta/cluster             marks the metadata as that of a cluster; created last
 * DATA/meta/ratis/GROUP/current files of Ratis: term and vote, configuration, log segments
 * DATA/meta/ratis/GROUP/sm      snapshots, see {@link io.millrace.quorum.ratis.state.SnapshotFormatV1}
 * DATA/meta/ratis/observer      files of an observer
 * </pre>
 *
 * Members communicate through {@link io.millrace.quorum.ratis.peer}, not through a transport of Ratis. For the reasons see
 * docs/decisions/0012-metadata-quorum-on-apache-ratis.md.
 *
 * <p>{@code QuorumRole} switches between voter and observer without a restart ({@link io.millrace.quorum.ratis.role}). A stand-alone broker loads no class of
 * Ratis.
 */
@NullMarked
package io.millrace.quorum.ratis;

import org.jspecify.annotations.NullMarked;
