package io.millrace.metadata.state;

/** A value of a {@link StatePart} that is stored only if it replaces the present one. That makes its change a compare-and-set. */
public interface Successor {
    /** Differs from the ids of all earlier values. */
    String id();

    /** The id of the value that this one replaces; empty for the first. */
    String replaces();
}
