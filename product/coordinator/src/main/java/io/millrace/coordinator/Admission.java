package io.millrace.coordinator;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateBudget.Priority;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * The terms on which a command may make the state grow.
 *
 * @param error the reply if the budget has no room. The command of a timer is postponed instead
 * @param subject what is refused then, for the log: "a new group"
 * @param resumes asked after the changes were replayed: whether they only take back room that a running client had before
 */
public record Admission(Priority priority, Errors error, String subject, BooleanSupplier resumes) {
    public Admission(Priority priority, Errors error, String subject) {
        this(priority, error, subject, () -> false);
    }

    /** For the usual work of an existing client, which retries until there is room. */
    public static Admission ongoing(String subject) {
        return new Admission(Priority.ONGOING, Errors.COORDINATOR_NOT_AVAILABLE, subject);
    }

    public Admission resumingIf(BooleanSupplier condition) {
        return new Admission(priority, error, subject, condition);
    }

    boolean fits(StateBudget budget, long growthBytes) {
        return budget.hasRoom(growthBytes, priority)
                || (budget.hasRoom(growthBytes, Priority.RESUMED) && resumes.getAsBoolean());
    }
}
