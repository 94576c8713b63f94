/**
 * Runs continuous queries as connectors. Each task supervises one child process of {@code millrace sql --into}, which reads and writes the
 * topics itself. A query that exhausts its memory, or crashes DuckDB, therefore ends no other connector.
 */
@NullMarked
package io.millrace.connect.query;

import org.jspecify.annotations.NullMarked;
