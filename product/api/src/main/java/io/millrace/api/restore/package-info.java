/** Calls that read a consistent state of the cluster. The module {@code restore} executes them. */
@NullMarked
package io.millrace.api.restore;

import org.jspecify.annotations.NullMarked;
