/**
 * Moves logs between the log directories of a broker (KIP-113). {@link MoveView} decides on the next step of a move, without
 * threads or files, and {@link LogDirMove} carries it out:
 *
 * <pre>
 * PREPARE -> COPY ... -> FLUSH -> PAUSE -> COPY rest -> SKIP -> FLUSH -> SWITCH
 * </pre>
 *
 * <p>A log may change its directory between two appends. An earlier {@code LogPosition} is then looked up again
 * (decision 0011).
 */
@NullMarked
package io.millrace.storage.move;

import org.jspecify.annotations.NullMarked;
