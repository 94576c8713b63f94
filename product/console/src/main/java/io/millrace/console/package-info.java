/**
 * The web console. {@code ConsoleServer} accepts HTTP requests, {@code RequestGuard} rejects those of other sites, {@code
 * ConsoleLogins} finds the user, and {@code ConsoleRoutes} names the class of a subpackage that answers with JSON. The pages
 * themselves are static files, the resources of this package.
 */
@NullMarked
package io.millrace.console;

import org.jspecify.annotations.NullMarked;
