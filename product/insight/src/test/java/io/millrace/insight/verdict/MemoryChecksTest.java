package io.millrace.insight.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.insight.activity.MemoryRow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryChecksTest {
    private final List<String> findings = new ArrayList<>();
    private final Diagnosis diagnosis = new Diagnosis(finding -> findings.add(finding.level() + " " + finding.text()));

    private void check(MemoryRow... rows) {
        diagnosis.check("memory", () -> MemoryChecks.budgets(diagnosis, List.of(rows)));
    }

    @Test
    void warnsOfRecentRefusalsAndOfANearlyFullBudget() {
        check(
                new MemoryRow(1, "groups", 10, 1_000, 3, 60_000, ""),
                new MemoryRow(2, "metadata", 750, 1_000, 0, -1, ""));

        assertThat(findings).hasSize(2);
        assertThat(findings.getFirst()).contains("WARNING Broker 1", "'groups'", "Refused requests: 3");
        assertThat(findings.getLast()).contains("WARNING Broker 2", "'metadata'", "nearly full");
    }

    @Test
    void acceptsOldRefusalsAndFullCaches() {
        check(
                new MemoryRow(1, "groups", 10, 1_000, 3, 7_200_000, ""),
                new MemoryRow(1, "producers", 890, 1_000, 0, -1, ""));

        assertThat(findings).containsExactly("OK All memory budgets have room.");
    }
}
