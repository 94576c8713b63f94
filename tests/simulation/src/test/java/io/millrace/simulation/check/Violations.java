package io.millrace.simulation.check;

import io.millrace.simulation.runtime.Trace;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Keeps the first violation until the end of the event. Brokers might catch it if it were thrown at once. */
public final class Violations {
    private final Trace trace;
    private @Nullable Violation first;

    public Violations(Trace trace) {
        this.trace = trace;
    }

    public void add(Invariant invariant, String format, Object... values) {
        String details = Trace.format(format, Arrays.asList(values));
        trace.add("VIOLATED %s: %s", invariant, details);
        if (first == null) {
            first = new Violation(invariant, details);
        }
    }

    /** Throws the first violation, if there is one. */
    public void check() {
        if (first != null) {
            throw first;
        }
    }
}
