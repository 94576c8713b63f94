package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.insight.verdict.Diagnosis.Level;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds a change to TLS that is unfinished. Listeners of both kinds on all brokers can be deliberate, so they are only a hint. */
final class TlsChecks {
    private static final String UNFINISHED = "The change to TLS is unfinished. ";
    private static final String MANUAL = " See 'Change a running cluster to TLS' in docs/security.md.";
    private static final String REMOVE_PLAINTEXT =
            "When all clients use TLS, restart these brokers one at a time with only that listener." + MANUAL;

    private TlsChecks() {}

    static String run(Diagnosis diagnosis, List<BrokerRow> brokers) {
        if (brokers.stream().noneMatch(TlsChecks::hasTls)) {
            return "";
        }
        if (!brokers.stream().allMatch(TlsChecks::hasTls)) {
            diagnosis.addForBrokers(
                    Level.WARNING,
                    UNFINISHED + "Brokers without a listener for TLS",
                    ids(brokers, row -> !hasTls(row)),
                    "Restart them one at a time with that listener as their second, and with the cluster key."
                            + MANUAL);
        } else if (brokers.stream().map(TlsChecks::requiresTls).distinct().count() > 1) {
            diagnosis.addForBrokers(
                    Level.WARNING,
                    UNFINISHED + "Brokers that still accept other brokers without TLS",
                    ids(brokers, row -> !requiresTls(row)),
                    REMOVE_PLAINTEXT);
        } else {
            diagnosis.addForBrokers(
                    Level.HINT,
                    "If the cluster is changing to TLS, that is unfinished. Brokers that also listen without TLS",
                    ids(brokers, row -> listenersWithTls(row).contains(false)),
                    REMOVE_PLAINTEXT);
        }
        return "Every listener uses TLS.";
    }

    private static Stream<Integer> ids(List<BrokerRow> brokers, Predicate<BrokerRow> selected) {
        return brokers.stream().filter(selected).map(BrokerRow::broker);
    }

    private static boolean hasTls(BrokerRow row) {
        return listenersWithTls(row).contains(true);
    }

    private static boolean requiresTls(BrokerRow row) {
        return listenersWithTls(row).getFirst();
    }

    private static List<Boolean> listenersWithTls(BrokerRow row) {
        return Stream.of(row.protocols().split(",", -1))
                .map(protocol -> protocol.endsWith("SSL"))
                .toList();
    }
}
