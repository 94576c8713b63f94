/** The call that forwards a request to the schema registry. The module {@code registry} executes it. */
@NullMarked
package io.millrace.api.registry;

import org.jspecify.annotations.NullMarked;
