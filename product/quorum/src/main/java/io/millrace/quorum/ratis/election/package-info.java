/** Decisions about elections: when to start one early, the term of the first, longer timeouts, and the warning that there is no controller. */
@NullMarked
package io.millrace.quorum.ratis.election;

import org.jspecify.annotations.NullMarked;
