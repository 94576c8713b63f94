package io.millrace.find.match;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.find.FindQuery;
import io.millrace.formats.registry.RegistryResponse;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordCriteriaTest {
    private static final List<RegistryResponse> REFUSALS = List.of(
            new RegistryResponse(403, "{\"error_code\":40301,\"message\":\"Forbidden\"}"),
            new RegistryResponse(404, "{\"error_code\":40403,\"message\":\"Not found\"}"));

    @ParameterizedTest
    @CsvSource({
        "0000000001312d01, 20000001, match",
        "0000000001312d01, 5, other",
        "000000004dc4810b, 90210, unknown",
        "000000004dc4810b, 90211, other",
        "000000004d02ce49, 4711, unknown",
        "000000004d000811, 17, unknown",
        "000000004d0c6f726465722d, 5, unknown",
        "0000deadbeef4abc8def0123456789ab, 5, other",
        "0000deadbeef4abc8def0123456789ab, 0000dead-beef-4abc-8def-0123456789ab, match",
        "000000004d146f726465722d31323334, 5, unknown"
    })
    void reportsOnlyTheKeysThatAnUnreadableSchemaCouldMakeMatch(String hex, String wanted, String expected) {
        for (RegistryResponse refusal : REFUSALS) {
            for (FindQuery query : List.of(query("", wanted), query(wanted, ""))) {
                List<String> problems = new ArrayList<>();
                boolean matches = selects(query, refusal, hex, problems);

                assertThat(matches ? "match" : problems.isEmpty() ? "other" : "unknown")
                        .as("%s, %s", refusal, query)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void reportsAKeyThatMayBeATextOfTwoLetters() {
        List<String> problems = new ArrayList<>();

        assertThat(selects(query("", "NL"), REFUSALS.getLast(), "000000004d044e4c", problems))
                .isFalse();
        assertThat(problems).singleElement().asString().contains("Schema 77");
    }

    private static boolean selects(FindQuery query, RegistryResponse refusal, String keyHex, List<String> problems) {
        var written = new SimpleRecord(0, HexFormat.of().parseHex(keyHex), new byte[] {'v'});
        Record entry = MemoryRecords.withRecords(Compression.NONE, written)
                .records()
                .iterator()
                .next();
        return RecordCriteria.of(query, _ -> refusal).selects(new TopicPartition("t", 0), entry, problems::add);
    }

    private static FindQuery query(String text, String key) {
        return new FindQuery(text, key, "", List.of(), "", List.of(), Optional.empty(), Optional.empty(), false, 1);
    }
}
