/** Log compaction: cleanup policies, tombstones, configuration, and kills while the cleaner works. */
@NullMarked
package io.millrace.compat.compact;

import org.jspecify.annotations.NullMarked;
