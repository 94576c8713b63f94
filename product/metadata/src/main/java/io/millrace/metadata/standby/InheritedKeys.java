package io.millrace.metadata.standby;

import java.util.List;

/** The configuration keys that a copy has set, although the primary's topic inherits their values. */
public record InheritedKeys(List<String> names) {
    public InheritedKeys {
        names = List.copyOf(names);
    }
}
