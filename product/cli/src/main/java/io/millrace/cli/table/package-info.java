/** {@code millrace table}. Only {@code TableRun} loads Iceberg and DuckDB. */
@NullMarked
package io.millrace.cli.table;

import org.jspecify.annotations.NullMarked;
