/** Reads, searches and writes records for the console. */
@NullMarked
package io.millrace.console.records;

import org.jspecify.annotations.NullMarked;
