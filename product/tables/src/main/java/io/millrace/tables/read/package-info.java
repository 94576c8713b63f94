/** Lets {@code millrace sql} read the data files of tables. */
@NullMarked
package io.millrace.tables.read;

import org.jspecify.annotations.NullMarked;
