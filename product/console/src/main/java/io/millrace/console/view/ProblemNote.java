package io.millrace.console.view;

/** Builds the JSON of a problem: what is wrong, and what to do about it. */
public final class ProblemNote {
    private ProblemNote() {}

    /** @param level error or warning */
    public static JsonObject of(String level, String title, String action) {
        return new JsonObject().put("level", level).put("title", title).put("action", action);
    }
}
