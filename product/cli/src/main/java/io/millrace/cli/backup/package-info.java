/** millrace backup and millrace restore, and the format of their file. */
@NullMarked
package io.millrace.cli.backup;

import org.jspecify.annotations.NullMarked;
