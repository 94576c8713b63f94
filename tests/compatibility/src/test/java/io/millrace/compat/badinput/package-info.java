/**
 * Malformed frames, requests with invalid values and corrupted requests. The broker has to answer with an error or
 * close the connection, and other clients must not notice.
 */
@NullMarked
package io.millrace.compat.badinput;

import org.jspecify.annotations.NullMarked;
