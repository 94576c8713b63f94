/**
 * Deletes segments past retention.ms and retention.bytes, in open and in closed logs.
 */
@NullMarked
package io.millrace.storage.retention;

import org.jspecify.annotations.NullMarked;
