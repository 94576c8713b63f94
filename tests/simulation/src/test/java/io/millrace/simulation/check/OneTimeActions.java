package io.millrace.simulation.check;

import java.util.ArrayList;
import java.util.List;

/** Actions that run the next time something happens. */
public final class OneTimeActions {
    private final List<Runnable> pending = new ArrayList<>();

    public void add(Runnable action) {
        pending.add(action);
    }

    public void run() {
        List<Runnable> actions = List.copyOf(pending);
        pending.clear();
        actions.forEach(Runnable::run);
    }
}
