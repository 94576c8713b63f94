package io.millrace.insight.verdict;

import io.millrace.api.connector.ConnectorList;
import java.util.List;

/** Reports the connectors that need attention. */
final class ConnectorChecks {
    private static final int FINDINGS_MAX = 10;

    private ConnectorChecks() {}

    /** Runs as a {@link Diagnosis.Check}. */
    static String check(Diagnosis diagnosis, ClusterFacts facts) {
        List<ConnectorList.Row> all = facts.connectors();
        List<ConnectorList.Row> bad =
                all.stream().filter(row -> row.verdict().hasProblem()).toList();
        bad.stream()
                .limit(FINDINGS_MAX)
                .forEach(row -> diagnosis.error(
                        "Connector " + row.connector().name() + " ("
                                + row.verdict().state() + "): " + row.verdict().problem(),
                        row.verdict().action()));
        diagnosis.addForAny(
                Diagnosis.Level.ERROR,
                "Further connectors that need attention",
                bad.stream().skip(FINDINGS_MAX).map(row -> row.connector().name()),
                "See 'millrace connector list'.");
        return all.isEmpty() ? "" : "No connector has failed, retries, lacks a worker or is stalled.";
    }
}
