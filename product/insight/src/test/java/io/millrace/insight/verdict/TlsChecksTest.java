package io.millrace.insight.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.ActivityRows.BrokerRow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TlsChecksTest {
    private static final String BOTH = "PLAINTEXT,SASL_SSL";

    private static String findings(String... protocols) {
        List<String> findings = new ArrayList<>();
        var diagnosis = new Diagnosis(finding -> findings.add(finding.level() + " " + finding.text()));
        List<BrokerRow> rows = IntStream.range(0, protocols.length)
                .mapToObj(id -> new BrokerRow(id, 0, "", "", 0, 0, 0, 0, "", "", "", 0, 0, protocols[id]))
                .toList();
        diagnosis.check("tls", () -> TlsChecks.run(diagnosis, rows));
        return String.join("\n", findings);
    }

    @Test
    void namesTheBrokersThatAreNextAtEachStep() {
        assertThat(findings("PLAINTEXT", "PLAINTEXT")).isEmpty();
        assertThat(findings(BOTH, "PLAINTEXT")).startsWith("WARNING").endsWith("without a listener for TLS: broker 1.");
        assertThat(findings(BOTH, BOTH)).startsWith("HINT").endsWith("also listen without TLS: brokers 0, 1.");
        assertThat(findings("SASL_SSL", BOTH)).startsWith("WARNING").endsWith("other brokers without TLS: broker 1.");
        assertThat(findings("SASL_SSL", "SASL_SSL,PLAINTEXT"))
                .startsWith("HINT")
                .endsWith("without TLS: broker 1.");
        assertThat(findings("SASL_SSL", "SSL")).isEqualTo("OK Every listener uses TLS.");
    }
}
