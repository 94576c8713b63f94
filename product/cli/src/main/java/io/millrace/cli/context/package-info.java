/** {@code millrace context}: saved connections to clusters. */
@NullMarked
package io.millrace.cli.context;

import org.jspecify.annotations.NullMarked;
