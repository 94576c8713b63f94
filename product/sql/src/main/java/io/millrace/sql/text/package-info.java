/**
 * Finds numbers and times whose comparison as text can give a wrong result.
 *
 * <p>{@code TextContents} examines the strings of one field. {@code LookupTexts} finds the strings for expressions such as {@code valueText->>'price'}.
 * {@code TextComparisons} checks them against the comparisons of the query.
 */
@NullMarked
package io.millrace.sql.text;

import org.jspecify.annotations.NullMarked;
