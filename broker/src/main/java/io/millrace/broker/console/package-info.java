/**
 * The web console. {@link io.millrace.broker.console.ConsoleServer} accepts HTTP requests, {@link
 * io.millrace.broker.console.RequestGuard} rejects those of other sites, and one class per page answers with JSON. The pages
 * themselves are static files, the resources of this package. What a page shows comes from the cluster metadata, from the logs
 * of this broker, and with requests from other brokers. Nothing is collected while nobody looks.
 */
@NullMarked
package io.millrace.broker.console;

import org.jspecify.annotations.NullMarked;
