/** The table of all routes, and their description in {@code openapi.json}. */
@NullMarked
package io.millrace.rest.routes;

import org.jspecify.annotations.NullMarked;
