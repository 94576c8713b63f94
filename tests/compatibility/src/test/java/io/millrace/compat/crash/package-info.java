/**
 * Kills and other faults under load. A {@link io.millrace.compat.crash.ClientLoad} produces records, commits offsets and tracks
 * what was acknowledged. After each fault, a {@link io.millrace.compat.crash.LogVerifier} reads the topic and checks that nothing
 * acknowledged is missing.
 */
@NullMarked
package io.millrace.compat.crash;

import org.jspecify.annotations.NullMarked;
