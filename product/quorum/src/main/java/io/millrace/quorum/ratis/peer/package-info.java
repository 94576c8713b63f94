/**
 * Requests between the voters and observers of the metadata quorum, over TCP. Each connection starts with a handshake that rejects members of other clusters and
 * outdated data directories, unless {@link io.millrace.quorum.ratis.peer.OlderCopies} finds that the quorum needs them.
 *
 * <pre>
 * {@link io.millrace.quorum.ratis.peer.PeerNetwork#call} -> PeerLink (one per peer, connects on demand) -> PeerRequests -> FrameConnection
 *      ==TCP==> PeerServer -> {@link io.millrace.quorum.ratis.peer.PeerNetwork.Handler} -> response on the same connection
 * </pre>
 *
 * The connecting end has two threads. The accepting end has none if it is a {@link io.millrace.quorum.ratis.peer.SignallingSocket}.
 * Nothing here depends on Raft.
 */
@NullMarked
package io.millrace.quorum.ratis.peer;

import org.jspecify.annotations.NullMarked;
