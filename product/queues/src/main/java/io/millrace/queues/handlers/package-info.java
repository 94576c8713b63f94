/** The handlers of Kafka's requests for share groups and their state. They authorise a request, and pass it to the coordinators or to {@code queues.share}. */
@NullMarked
package io.millrace.queues.handlers;

import org.jspecify.annotations.NullMarked;
