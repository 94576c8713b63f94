/**
 * Carries requests for the REST API through a topic: those of brokers, and those between workers that listen on the loopback address only.
 * Whoever may write to that topic is trusted, as is whoever may write to the topic with the configurations.
 */
@NullMarked
package io.millrace.connect.relay;

import org.jspecify.annotations.NullMarked;
