/** Decides until when a topic is complete that other continuous queries write. It does no I/O. */
@NullMarked
package io.millrace.sql.continuous.chain;

import org.jspecify.annotations.NullMarked;
