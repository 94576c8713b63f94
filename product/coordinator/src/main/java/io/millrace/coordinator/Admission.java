package io.millrace.coordinator;

import io.millrace.protocol.state.StateBudget.Priority;
import org.apache.kafka.common.protocol.Errors;

/**
 * The terms on which a command may make the state grow.
 *
 * @param error the reply if the budget has no room. The command of a timer is postponed instead
 * @param subject what is refused then, for the log: "a new group"
 */
public record Admission(Priority priority, Errors error, String subject) {
    /** For the usual work of an existing client, which retries until there is room. */
    public static Admission ongoing(String subject) {
        return new Admission(Priority.ONGOING, Errors.COORDINATOR_NOT_AVAILABLE, subject);
    }
}
