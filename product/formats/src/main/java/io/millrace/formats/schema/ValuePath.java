package io.millrace.formats.schema;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The place of a value in a record, such as {@code items[].price}. A step takes constant time and memory. */
public final class ValuePath {
    public static final ValuePath ROOT = new ValuePath(null, "");
    private static final int STEPS_SHOWN_MAX = 20;

    private final @Nullable ValuePath parent;
    private final String step;

    private ValuePath(@Nullable ValuePath parent, String step) {
        this.parent = parent;
        this.step = step;
    }

    /** @param step the name of a field, or a position in brackets */
    public ValuePath then(String step) {
        return new ValuePath(this, step);
    }

    /** The top-level field or position; null for the root. */
    public @Nullable String firstStep() {
        String first = null;
        for (ValuePath path = this; path.parent != null; path = path.parent) {
            first = path.step;
        }
        return first;
    }

    /** The start of a message: "Field 'a.b'", or "The record" for the root. */
    public String subject() {
        return subject("The record");
    }

    public String subject(String root) {
        Deque<String> steps = new ArrayDeque<>();
        ValuePath path = this;
        while (path.parent != null && steps.size() < STEPS_SHOWN_MAX) {
            steps.push(path.step);
            path = path.parent;
        }
        if (steps.isEmpty()) {
            return root;
        }
        StringBuilder text = new StringBuilder(path.parent == null ? "" : "..");
        for (String name : steps) {
            text.append(text.isEmpty() || name.startsWith("[") ? "" : ".").append(SchemaJson.excerpt(name));
        }
        return "Field '" + text + "'";
    }
}
