/** Keeps the records of a topic in an Apache Iceberg table. */
@NullMarked
package io.millrace.tables;

import org.jspecify.annotations.NullMarked;
