package io.millrace.find.match;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import io.millrace.api.find.FindQuery;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.SchemaCache;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordCriteriaTest {
    private static final RegistryResponse FORBIDDEN =
            new RegistryResponse(403, "{\"error_code\":40301,\"message\":\"Forbidden\"}");
    private static final RegistryResponse MISSING =
            new RegistryResponse(404, "{\"error_code\":40403,\"message\":\"Not found\"}");
    private static final int UNTOLD = -1;

    private int lookups;

    /** The last two columns are for a registry that has never assigned the id, and for one whose schema is forbidden or deleted. */
    @ParameterizedTest
    @CsvSource({
        "0000000001312d01, 20000001, match, match",
        "0000000001312d01, 20000002, other, other",
        "0000000001312d01, 0000dead-beef-4abc-8def-0123456789ab, other, other",
        "0000000001312d01, 5, other, unknown",
        "000000004dc4810b, 90210, unknown, unknown",
        "000000004dc4810b, 90211, other, unknown",
        "000000004d02ce49, 4711, unknown, unknown",
        "000000004d000811, 17, unknown, unknown",
        "000000004d000802, SHIPPED, other, unknown",
        "000000004dc0c502, 2027-01-05, other, unknown",
        "000000004d020406, '{\"a\":1,\"b\":2,\"c\":3}', other, unknown",
        "000000004d0c6f726465722d, 5, unknown, unknown",
        "0000deadbeef4abc8def0123456789ab, 5, other, unknown",
        "0000deadbeef4abc8def0123456789ab, 0000dead-beef-4abc-8def-0123456789ab, match, match",
        "000000004d146f726465722d31323334, 5, unknown, unknown"
    })
    void reportsOnlyTheKeysThatAnUnreadableSchemaCouldMakeMatch(
            String hex, String wanted, String ifUnassigned, String ifUnreadable) {
        Record entry = entry(HexFormat.of().parseHex(hex), new byte[] {'v'});
        for (FindQuery query : List.of(query("", wanted), query(wanted, ""))) {
            assertThat(Stream.of(schemas(MISSING, 0), schemas(MISSING, UNTOLD)))
                    .map(schemas -> outcome(RecordCriteria.of(query, schemas), entry))
                    .as("%s", query)
                    .containsOnly(ifUnassigned);
            assertThat(Stream.of(schemas(FORBIDDEN, 1 << 24), schemas(FORBIDDEN, UNTOLD), schemas(MISSING, 1 << 24)))
                    .map(schemas -> outcome(RecordCriteria.of(query, schemas), entry))
                    .as("%s", query)
                    .containsOnly(ifUnreadable);
        }
    }

    @Test
    void findsANumberThatIsABinaryValueOrHeader() {
        byte[] number = Longs.toByteArray(4711);
        var header = new SimpleRecord(0, new byte[0], new byte[0], new Header[] {new RecordHeader("order", number)});
        List<Record> entries = List.of(
                entry(new byte[] {'k'}, number),
                MemoryRecords.withRecords(Compression.NONE, header)
                        .records()
                        .iterator()
                        .next());

        for (Record entry : entries) {
            assertThat(Stream.of("4711", "4712"))
                    .map(text -> outcome(RecordCriteria.of(query(text, ""), schemas(MISSING, 0)), entry))
                    .containsExactly("match", "other");
        }
    }

    @Test
    void doesNotTakeTheContentOfAKeyForABinaryInteger() {
        RecordCriteria criteria = RecordCriteria.of(query("", "825373492"), schemas(MISSING, 0));

        assertThat(Stream.of(new byte[] {0x31, 0x32, 0x33, 0x34}, new byte[] {'"', '1', '2', '3', '4', '"'}))
                .map(key -> outcome(criteria, entry(key, new byte[] {'v'})))
                .containsExactly("match", "other");
    }

    @Test
    void reportsAKeyThatMayBeATextOfTwoLetters() {
        List<String> problems = new ArrayList<>();
        Record entry = entry(HexFormat.of().parseHex("000000004d044e4c"), new byte[] {'v'});

        assertThat(RecordCriteria.of(query("", "NL"), schemas(MISSING, 0))
                        .selects(new TopicPartition("t", 0), entry, problems::add))
                .isFalse();
        assertThat(problems).singleElement().asString().contains("Schema 77");
    }

    @Test
    void reportsAShortKeyBesideAValueOfAnotherRegistry() {
        Record entry = entry(
                HexFormat.of().parseHex("000000004d000802"), HexFormat.of().parseHex("000000004e0002"));

        assertThat(outcome(RecordCriteria.of(query("", "SHIPPED"), schemas(MISSING, 3)), entry))
                .isEqualTo("unknown");
    }

    @Test
    void filterReportsAShortKeyOfAForbiddenSchema() {
        var query = new FindQuery(
                "", "", "", List.of(), "key == 'SHIPPED'", List.of(), Optional.empty(), Optional.empty(), false, 1);
        Record entry = entry(HexFormat.of().parseHex("000000004d000802"), new byte[] {'v'});

        assertThat(outcome(RecordCriteria.of(query, schemas(FORBIDDEN, 77)), entry))
                .isEqualTo("unknown");
    }

    /** The registries are empty, have imported high ids, and do not tell their highest id. */
    @ParameterizedTest
    @CsvSource({"0, 0", "100500, 100", "-1, 100"})
    void boundsTheLookupsForRandomIntegersAndStillFindsOne(int highestId, int expectedLookups) {
        long[] keys = new Random(1).longs(5_000, 1 << 24, 1_000_000_000_000L).toArray();
        String wanted = Long.toString(keys[4_000]);
        for (FindQuery query : List.of(query("", wanted), query(wanted, ""))) {
            lookups = 0;
            var criteria = RecordCriteria.of(query, schemas(MISSING, highestId));

            assertThat(LongStream.of(keys)
                            .mapToObj(key -> outcome(criteria, entry(Longs.toByteArray(key), new byte[] {'v'})))
                            .filter(outcome -> !outcome.equals("other")))
                    .containsExactly("match");
            assertThat(lookups).isEqualTo(expectedLookups);
        }
    }

    private SchemaCache schemas(RegistryResponse toEachLookup, int highestId) {
        return SchemaCache.forSearch(
                new RegistryClient(_ -> {
                    lookups++;
                    return toEachLookup;
                }),
                new RegistryClient(request -> highestId == UNTOLD
                        ? FORBIDDEN
                        : new RegistryResponse(
                                200,
                                request.target().contains("fetchMaxId")
                                        ? "{\"maxId\":" + highestId + "}"
                                        : "[{\"id\":1}]")));
    }

    private static Record entry(byte[] key, byte[] value) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(0, key, value))
                .records()
                .iterator()
                .next();
    }

    private static String outcome(RecordCriteria criteria, Record entry) {
        List<String> problems = new ArrayList<>();
        boolean matches = criteria.selects(new TopicPartition("t", 0), entry, problems::add);
        return matches ? "match" : problems.isEmpty() ? "other" : "unknown";
    }

    private static FindQuery query(String text, String key) {
        return new FindQuery(text, key, "", List.of(), "", List.of(), Optional.empty(), Optional.empty(), false, 1);
    }
}
