/** The files of a table: Parquet through DuckDB, and all transfers through an {@code ObjectStore}. */
@NullMarked
package io.millrace.tables.file;

import org.jspecify.annotations.NullMarked;
