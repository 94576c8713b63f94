/**
 * Validates produced records against the schema registry (decision 0041).
 *
 * <p>While a batch waits for a look-up, later ones of its connection and partition wait too.
 */
@NullMarked
package io.millrace.registry.validation;

import org.jspecify.annotations.NullMarked;
