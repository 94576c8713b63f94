/** millrace migrate, backup and restore. The module {@code migration} does their work. */
@NullMarked
package io.millrace.cli.migration;

import org.jspecify.annotations.NullMarked;
