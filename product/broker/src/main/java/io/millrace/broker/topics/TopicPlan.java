package io.millrace.broker.topics;

import io.millrace.metadata.MetadataCommand;
import org.apache.kafka.common.protocol.Errors;

/** The decision about one topic of a request, before anything is written. */
public sealed interface TopicPlan {
    /** Accepted: the command makes the change. */
    record Planned(MetadataCommand command) implements TopicPlan {}

    /** Rejected with this error. */
    record Refused(Errors error, String message) implements TopicPlan {}
}
