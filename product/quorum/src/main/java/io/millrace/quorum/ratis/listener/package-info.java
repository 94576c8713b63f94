/**
 * Listeners: below feature level 7, brokers that do not vote are members of the Raft group, as in released programs. Ratis 3.3.0 has faults when
 * such a member changes its role, and the code here works around them, partly by reflection. It is not used from the time when the last listener
 * has left the group, and can be deleted with the support for those levels.
 */
@NullMarked
package io.millrace.quorum.ratis.listener;

import org.jspecify.annotations.NullMarked;
