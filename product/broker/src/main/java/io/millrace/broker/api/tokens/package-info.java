/** Handlers for delegation tokens (KIP-48). */
@NullMarked
package io.millrace.broker.api.tokens;

import org.jspecify.annotations.NullMarked;
