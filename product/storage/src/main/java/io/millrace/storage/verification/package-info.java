/**
 * The verification of transactions (KIP-890), shared by a log and its callers. Like {@code io.millrace.storage}, this package is part of
 * the module's interface.
 */
@NullMarked
package io.millrace.storage.verification;

import org.jspecify.annotations.NullMarked;
