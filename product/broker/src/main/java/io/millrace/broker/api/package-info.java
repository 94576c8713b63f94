/**
 * The request handlers: one {@link io.millrace.broker.api.ApiHandler} per API key, in packages by subject.
 *
 * <p>{@link io.millrace.broker.api.RequestDispatcher} finds the handler of a decoded request, authorizes the request
 * and lets the handler process it. Handlers run on the connection's event loop and never block it.
 */
@NullMarked
package io.millrace.broker.api;

import org.jspecify.annotations.NullMarked;
