/** Builds and checks the values and schemas of Connect in the same way for all formats, and decides which losses a sink has allowed. */
@NullMarked
package io.millrace.connect.converter.value;

import org.jspecify.annotations.NullMarked;
