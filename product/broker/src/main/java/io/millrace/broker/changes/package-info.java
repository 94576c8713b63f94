/** Records the changes of Kafka's administrative requests, in the audit log and in the history of changes. */
@NullMarked
package io.millrace.broker.changes;

import org.jspecify.annotations.NullMarked;
