/**
 * Observers: brokers that do not vote are outside the Raft group, and fetch its committed entries.
 *
 * <pre>
 * observer  {@link io.millrace.quorum.ratis.observer.MetadataObserver} -> ObserverFetch ==> {@link io.millrace.quorum.ratis.observer.MetadataFeed}  voter
 *           -> {@link io.millrace.quorum.ratis.observer.ObserverLog} -> applied
 * </pre>
 *
 * Every voter answers. An observer prefers the leader, which thereby learns its position, and leaves a voter that has no leader. The leader
 * announces itself to observers that do not fetch from it. So a new broker finds the voters, and so does one whose voters have all changed.
 * Nothing here depends on Ratis.
 */
@NullMarked
package io.millrace.quorum.ratis.observer;

import org.jspecify.annotations.NullMarked;
