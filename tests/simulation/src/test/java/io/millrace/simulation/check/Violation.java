package io.millrace.simulation.check;

/** Thrown when an {@link Invariant} is violated. */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    private final Invariant invariant;

    Violation(Invariant invariant, String details) {
        super(invariant + ": " + details);
        this.invariant = invariant;
    }

    public Invariant invariant() {
        return invariant;
    }
}
