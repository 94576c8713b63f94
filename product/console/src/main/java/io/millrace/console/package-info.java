/**
 * The web console. {@code ConsoleServer} accepts HTTP requests, {@code RequestGuard} rejects those of other sites, {@code ConsoleApi} finds the
 * user, and {@code ConsoleRoutes} names the class of a subpackage that answers with JSON. Those classes reach the broker only through {@code
 * ConsoleView}. The pages themselves are static files, the resources of this package.
 */
@NullMarked
package io.millrace.console;

import org.jspecify.annotations.NullMarked;
