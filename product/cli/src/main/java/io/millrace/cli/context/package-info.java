/** {@code millrace context}, {@code login} and {@code logout}: saved connections to clusters. */
@NullMarked
package io.millrace.cli.context;

import org.jspecify.annotations.NullMarked;
