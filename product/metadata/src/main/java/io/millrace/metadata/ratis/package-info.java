/**
 * The metadata log of a cluster, on Apache Ratis. All brokers are members of one Raft group, the metadata quorum: some as voters, the others as
 * listeners. The leader of the group is the active controller.
 *
 * <pre>
 * submit -> {@link io.millrace.metadata.ratis.PendingCommands} -> RaftNode -> Raft log of the leader and of a majority
 *      -> MetadataStateMachine (one thread of Ratis) -> {@link io.millrace.metadata.ratis.state.QuorumLogState#apply}
 *      -> listeners, then the future on the broker that submitted the command
 *
 * DATA/meta/cluster             marks the metadata as that of a cluster; created last
 * DATA/meta/ratis/GROUP/current files of Ratis: term and vote, configuration, log segments
 * DATA/meta/ratis/GROUP/sm      snapshots, see {@link io.millrace.metadata.ratis.state.SnapshotFormatV1}
 * </pre>
 *
 * Members communicate through {@link io.millrace.metadata.ratis.peer}, not through a transport of Ratis. For the reasons see
 * docs/decisions/0012-metadata-quorum-on-apache-ratis.md.
 */
@NullMarked
package io.millrace.metadata.ratis;

import org.jspecify.annotations.NullMarked;
