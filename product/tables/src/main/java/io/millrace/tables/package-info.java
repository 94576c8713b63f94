/**
 * Keeps the records of a topic in an Apache Iceberg table. It runs in the command only, never in a broker.
 *
 * <p>{@code run} polls the topic and drives the other packages: {@code column} turns records into rows, {@code file} writes them as Parquet,
 * {@code commit} adds the files to a {@code catalog}, and {@code maintenance} keeps their number small. {@code read} gives SQL a view of a table.
 *
 * <ul>
 *   <li>The table has the offsets. The consumer group only shows the lag.
 *   <li>Every failure takes the same path: drop the batch, load the table, commit a claim, and continue at the table's offsets. The claim
 *       also makes any commit fail that is still on its way.
 *   <li>No failure deletes a file. Only {@code TableMaintenance} does, and only files that it has listed before a commit of its own.
 * </ul>
 */
@NullMarked
package io.millrace.tables;

import org.jspecify.annotations.NullMarked;
