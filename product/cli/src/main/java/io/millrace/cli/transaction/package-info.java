/**
 * {@code millrace transaction}: list, describe and abort transactions.
 */
@NullMarked
package io.millrace.cli.transaction;

import org.jspecify.annotations.NullMarked;
