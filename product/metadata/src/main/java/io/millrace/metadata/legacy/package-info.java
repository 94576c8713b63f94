/**
 * The formats and rules of older feature levels. Stored metadata of every release must open, so nothing here changes.
 *
 * <p>Up to level 11, internal state is stored as text under hidden configuration keys. {@link io.millrace.metadata.legacy.HiddenKeys} lists
 * them, and {@link io.millrace.metadata.legacy.HiddenKeyConversion} converts images and commands when they are read or written. In
 * memory, the state is typed at every level.
 */
@NullMarked
package io.millrace.metadata.legacy;

import org.jspecify.annotations.NullMarked;
