/**
 * Authorisation of requests. {@link io.millrace.broker.access.AccessGuard} stands before the handlers: it removes from each request what
 * the client may not do, lets the handler process the rest, and adds the refusals to the response. The rules, one per API key, are those of
 * Apache Kafka. Produce and Fetch requests are the exception: their handlers ask {@link io.millrace.security.acl.ClientAccess} themselves.
 */
@NullMarked
package io.millrace.broker.access;

import org.jspecify.annotations.NullMarked;
