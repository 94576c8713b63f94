/**
 * SQL queries on topics, with DuckDB as the engine.
 *
 * <p>{@code Query} is a parsed statement, and {@code TableFinder} finds the topics and fields that it uses. {@code TopicQuery} runs it in an
 * {@code Engine}. Each topic is a view ({@code TopicTable}) of a table function ({@code TopicFunction}) that reads a {@code RecordSource}.
 *
 * <p>Keys and values have ordinary SQL types, because VARIANT and JSON compare and add mixed numbers wrongly. {@code PartReader} decodes them,
 * {@code FieldCopy} copies the used fields, and {@code Shape} infers their types. Invariant: a result counts only if all records that were read
 * fit the types with which the query was bound. Otherwise the query runs again. If it fails with the types of all records, the
 * package {@code syntax} says which types it needs for the fields that have no values.
 */
@NullMarked
package io.millrace.sql;

import org.jspecify.annotations.NullMarked;
