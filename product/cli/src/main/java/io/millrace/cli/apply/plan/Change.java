package io.millrace.cli.apply.plan;

import java.util.Locale;

/**
 * One step of a plan.
 *
 * @param details for people. They have no values of connectors, which can be passwords
 * @param removal the data or access that the step removes; empty if it removes none
 * @param isUncompared true if the step writes a secret that the cluster may have already
 */
public record Change(
        Action action, ResourceId id, String details, String removal, ChangeRequest request, boolean isUncompared) {
    public Change(Action action, ResourceId id, String details, String removal, ChangeRequest request) {
        this(action, id, details, removal, request, false);
    }

    public enum Action {
        CREATE,
        ALTER,
        DELETE
    }

    public boolean removes() {
        return !removal.isEmpty();
    }

    public String text() {
        return action.name().toLowerCase(Locale.ROOT) + ' ' + id + (details.isEmpty() ? "" : ": " + details);
    }
}
