/** Tests of the transaction coordinator: a table of all requests in all states, and random transactions. */
@NullMarked
package io.millrace.coordinator.transaction;

import org.jspecify.annotations.NullMarked;
