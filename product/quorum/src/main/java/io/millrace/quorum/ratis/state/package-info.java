/**
 * The replicated state of the metadata quorum: entries of the Raft log, the state after them, and its snapshot format. {@link
 * io.millrace.quorum.ratis.state.VoterPlan} chooses the voters. Pure: no threads, clocks or files.
 */
@NullMarked
package io.millrace.quorum.ratis.state;

import org.jspecify.annotations.NullMarked;
