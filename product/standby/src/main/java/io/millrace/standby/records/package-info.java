/**
 * Copies the records of the partitions that this broker leads. It fetches the committed batches from the primary's leaders, in fetch sessions, and
 * appends them unchanged at their offsets. The followers of this cluster then replicate them as usual. The end of a log is the only state.
 */
@NullMarked
package io.millrace.standby.records;

import org.jspecify.annotations.NullMarked;
