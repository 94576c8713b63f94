/**
 * Keeps the parts of a value that a continuous query does not change as they were. SQL types lose the difference between 8 and 8.0, between null and
 * an absent field, and between the kinds in a mixed list.
 *
 * <p>{@code ValueEdit} finds the columns that derive from a part of the value. {@code UnchangedFields} restores what the query has not changed in them.
 */
@NullMarked
package io.millrace.sql.edit;

import org.jspecify.annotations.NullMarked;
