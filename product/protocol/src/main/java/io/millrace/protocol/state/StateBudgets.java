package io.millrace.protocol.state;

import java.util.ArrayList;
import java.util.List;

/** The budgets of one broker, one for each {@link StateKind}. */
public final class StateBudgets {
    private final List<StateBudget> budgets;

    /** @param heapBytes the maximum size of the heap */
    public StateBudgets(long heapBytes) {
        List<StateBudget> all = new ArrayList<>();
        for (StateKind kind : StateKind.values()) {
            all.add(new StateBudget(kind, heapBytes / 100 * kind.heapPercent()));
        }
        this.budgets = List.copyOf(all);
    }

    public StateBudget of(StateKind kind) {
        return budgets.stream()
                .filter(budget -> budget.kind() == kind)
                .findFirst()
                .orElseThrow();
    }

    public List<StateBudget> all() {
        return budgets;
    }
}
