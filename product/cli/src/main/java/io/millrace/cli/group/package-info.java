/**
 * {@code millrace group}: list, describe, reset and delete consumer, share and streams groups.
 */
@NullMarked
package io.millrace.cli.group;

import org.jspecify.annotations.NullMarked;
