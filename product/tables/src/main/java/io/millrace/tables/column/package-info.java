/**
 * Decides the columns of a table, and turns values into rows of them. Pure.
 *
 * <p>{@code RowEncoder} writes a row as a line of JSON, or notes its new fields in {@code FieldSample}s. {@code ColumnPlanner} makes columns of
 * these, with the types of {@code DeclaredColumns} if the record has a schema. A column never changes its type, and no value becomes NULL.
 */
@NullMarked
package io.millrace.tables.column;

import org.jspecify.annotations.NullMarked;
