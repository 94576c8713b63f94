/** The writer of a table: it follows the topic, collects a {@code RowBatch}, commits it, and maintains the table. */
@NullMarked
package io.millrace.tables.run;

import org.jspecify.annotations.NullMarked;
