/** SQL queries on topics, once or continuously, with DuckDB as the engine. */
@NullMarked
package io.millrace.sql;

import org.jspecify.annotations.NullMarked;
