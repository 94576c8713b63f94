package io.millrace.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.insight.verdict.Diagnosis;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;

class ProductionChecksTest {
    private static String findings(Function<Diagnosis, String> check) {
        var text = new StringBuilder();
        var diagnosis = new Diagnosis(finding -> text.append(finding.level() + " " + finding.text() + '\n'));
        diagnosis.check("test", () -> check.apply(diagnosis));
        return text.toString();
    }

    private static String machines(Node... brokers) {
        return findings(diagnosis -> ProductionChecks.machines(diagnosis, List.of(brokers)));
    }

    private static String processes(BrokerRow... rows) {
        return findings(diagnosis -> ProductionChecks.processes(diagnosis, List.of(rows)));
    }

    private static BrokerRow row(int broker, long heapBytes, long openFiles, String insecure) {
        return new BrokerRow(broker, 0, "", "", 0, 0, heapBytes, openFiles, insecure, "", "", 0, 0, "");
    }

    @Test
    void findsTooFewBrokersSharedHostsAndMissingRacks() {
        assertThat(machines(new Node(0, "a", 1, "east"), new Node(1, "a", 2)))
                .contains("ERROR A cluster needs three", "as another one: brokers 0, 1.", "others have one: broker 1.");
        assertThat(machines(new Node(0, "a", 1), new Node(1, "b", 1), new Node(2, "c", 1), new Node(3, "d", 1)))
                .startsWith("OK");
    }

    @Test
    void findsInsecureListenersUnequalHeapsAndLowFileLimits() {
        assertThat(processes(row(0, 1000, 1024, ""), row(1, 2000, 65_536, "OLD")))
                .contains("OLD of broker 1.", "heaps of the brokers range", "files: broker 0.");
        assertThat(processes(row(0, 1000, 65_536, ""), row(1, 1010, 65_536, "")))
                .startsWith("OK");
    }

    @Test
    void findsUnrestrictedAccess() {
        assertThat(findings(each -> ProductionChecks.access(each, Set.of(), List.of())))
                .startsWith("ERROR");
        assertThat(findings(each -> ProductionChecks.access(each, Set.of("User:ANONYMOUS"), List.of())))
                .contains("ERROR Clients without a login");
    }
}
