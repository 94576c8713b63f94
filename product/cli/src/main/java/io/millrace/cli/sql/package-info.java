/** {@code millrace sql}: its options, the offsets that it reads, and its output. Only running the command loads DuckDB. */
@NullMarked
package io.millrace.cli.sql;

import org.jspecify.annotations.NullMarked;
