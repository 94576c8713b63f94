/** Requests in the name of a user who has no connection to the Kafka port: one of the console or of the HTTP API. */
@NullMarked
package io.millrace.network.user;

import org.jspecify.annotations.NullMarked;
