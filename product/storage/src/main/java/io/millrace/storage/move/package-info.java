/**
 * Moves logs between the log directories of a broker (KIP-113). {@link MoveView} decides on the next step of a move, without
 * threads or files, and {@link LogDirMove} carries it out:
 *
 * <pre>
 * PREPARE -> COPY ... -> FLUSH -> PAUSE -> COPY rest -> SKIP -> FLUSH -> SWITCH
 * </pre>
 */
@NullMarked
package io.millrace.storage.move;

import org.jspecify.annotations.NullMarked;
