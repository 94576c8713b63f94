package io.millrace.console.view;

import io.millrace.insight.verdict.Diagnosis;
import io.millrace.insight.verdict.Diagnosis.Finding;
import io.millrace.insight.verdict.Diagnosis.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Builds the JSON of a verdict: what is wrong and what to do about it, and what was not checked. */
public final class ProblemNote {
    private ProblemNote() {}

    /** Runs checks. Adds their errors and then their warnings to a page as {@code field}, and the skipped ones as {@code unchecked}. */
    public static JsonObject addTo(JsonObject page, String field, Consumer<Diagnosis> checks) {
        List<Finding> findings = new ArrayList<>();
        checks.accept(new Diagnosis(findings::add));
        return page.put(field, json(findings, List.of(Level.ERROR, Level.WARNING)))
                .put("unchecked", json(findings, List.of(Level.SKIPPED)));
    }

    private static List<JsonObject> json(List<Finding> findings, List<Level> levels) {
        return levels.stream()
                .flatMap(level -> findings.stream().filter(finding -> finding.level() == level))
                .map(ProblemNote::json)
                .toList();
    }

    private static JsonObject json(Finding finding) {
        JsonObject note = new JsonObject()
                .put("level", finding.level().name().toLowerCase(Locale.ROOT))
                .put("title", finding.text().replaceFirst("\\.$", ""))
                .put("action", finding.action())
                .put("check", finding.check())
                .put("about", finding.mentions());
        return finding.place() == null ? note : note.put("record", finding.place());
    }
}
