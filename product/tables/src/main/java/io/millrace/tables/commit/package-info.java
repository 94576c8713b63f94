/** The commits of a table's one writer, the offsets that they carry, and the rules for continuing at those offsets. */
@NullMarked
package io.millrace.tables.commit;

import org.jspecify.annotations.NullMarked;
