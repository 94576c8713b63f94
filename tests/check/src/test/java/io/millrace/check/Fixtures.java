package io.millrace.check;

import io.millrace.check.TestClass.Method;
import java.util.List;
import java.util.Set;

/** Creates tests and jobs that have no class behind them. */
final class Fixtures {
    private Fixtures() {}

    static Method method(String name, String... tags) {
        return new Method(name, name, Set.of(tags), Set.of());
    }

    static Job job(String module, String name, String... locks) {
        var method = new Method("works", "works", Set.of(), Set.of(locks));
        return new Job(new TestClass(module, name, List.of(method)), List.of(), Set.of());
    }

    static RecordedTimes times(String... lines) {
        return new RecordedTimes(List.of(lines));
    }
}
