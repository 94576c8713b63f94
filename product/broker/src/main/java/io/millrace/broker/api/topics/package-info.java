/**
 * Handlers for topics and partitions: metadata, creation, deletion, reassignments and leader elections.
 */
@NullMarked
package io.millrace.broker.api.topics;

import org.jspecify.annotations.NullMarked;
