package io.millrace.check;

import java.util.Locale;

/** The commands that run tests: {@code ./check}, {@code ./check --system} and {@code ./check --release}. */
enum Suite {
    CHECK,
    SYSTEM,
    RELEASE;

    /** Returns whether a run of this suite has the tests that are assigned to the other one. */
    boolean includes(Suite other) {
        return this == other || (this == SYSTEM && other == CHECK);
    }

    static Suite of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
