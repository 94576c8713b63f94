/** Reads, searches and writes records for the console. */
@NullMarked
package io.millrace.broker.console.records;

import org.jspecify.annotations.NullMarked;
