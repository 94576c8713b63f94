/** Calls about the use that teams make of their limits. The module {@code teams} executes them. */
@NullMarked
package io.millrace.api.teams;

import org.jspecify.annotations.NullMarked;
