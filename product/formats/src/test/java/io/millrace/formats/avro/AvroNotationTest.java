package io.millrace.formats.avro;

import static io.millrace.formats.avro.AvroSamples.JSON;
import static io.millrace.formats.avro.AvroSamples.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Encodes the values of one input in turn, and checks the last stored value or the first refusal. */
class AvroNotationTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            date             | '20260131'                | | | '2026-01-31'
            date             | 20260131                  | | | '2026-01-31'
            date             | 20484                     | | | '2026-01-31'
            date             | 46053                     | | | --time-unit days or spreadsheet
            date             | 46053                     | days | | '2096-02-02'
            date             | '20484','20260131'        | days | | '20260131' is unlikely in days
            date             | 1769860800                | days | | is unlikely in days
            date             | 1769860800                | | | --time-unit
            date             | 260131                    | | | --time-unit
            date             | 2932896                   | | | '9999-12-31'
            date             | 'January 31, 2026'        | | | '2026-01-31'
            date             | '46053'                   | | | --time-unit days or spreadsheet
            date             | '46053'                   | spreadsheet | | '2026-01-31'
            date             | '03/02/2026'              | | | --date-order
            date             | '31.01.2026','03.02.2026' | | | '2026-02-03'
            date             | '1/31/2026','3/2/2026'    | | | '2026-03-02'
            date             | '1/31/2026','31/1/2026'   | | | order mdy of earlier dates
            date             | '2026-01-31 12:00'        | | | expected a date
            time-millis      | '12:05 am'                | | | '00:05:00'
            time-millis      | '120000'                  | | | --time-unit
            timestamp-millis | '1769860800'              | | | Field 'a': '1769860800' has no clear unit
            timestamp-millis | 1769860800                | | | --time-unit
            timestamp-micros | 1769860800000             | | | --time-unit
            timestamp-millis | 202601311200              | | | --time-unit
            timestamp-millis | '202601311200'            | | | --time-unit
            timestamp-millis | 1769860800.5              | seconds | | '2026-01-31T12:00:00.500Z'
            timestamp-millis | 1769860800,1769860800000  | seconds | | '1769860800000' is unlikely in seconds
            timestamp-millis | '1769860800000'           | micros | | is unlikely in micros
            timestamp-millis | '20260131'                | seconds | | is unlikely in seconds
            timestamp-millis | '0','-1','86400'          | seconds | | '1970-01-02T00:00:00Z'
            timestamp-millis | 1769860800                | millis | | '1970-01-21T11:37:40.800Z'
            timestamp-millis | '1769860800000'           | | | '2026-01-31T12:00:00Z'
            timestamp-millis | '20260131120000'          | | | --time-zone
            timestamp-millis | '20260131120000'          | | Europe/Paris | '2026-01-31T11:00:00Z'
            timestamp-millis | '2026-10-25 02:30'        | | Europe/Paris | when the clocks change
            timestamp-millis | '46053.5'                 | spreadsheet | UTC | '2026-01-31T12:00:00Z'
            timestamp-millis | '2026/1/31 1:00 PM +0100' | | | '2026-01-31T12:00:00Z'
            """)
    void readsATimeOnlyIfItHasOneMeaning(
            String type, String values, InputNotation.@Nullable Unit unit, @Nullable ZoneId zone, String expected)
            throws Exception {
        String schema =
                "{'type':'%s','logicalType':'%s'}".formatted(type.startsWith("timestamp") ? "long" : "int", type);
        assertThat(outcome(schema, values, new InputNotation.Options(null, unit, zone, null, false)))
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            D          | '£12.50'             |      | Field 'a': expected a number
            D          | '£5'                 |      | --json-encoding avro
            D          | 'n/a'                |      | other text becomes a wrong number
            D          | '1\\u00a0250'        |      | expected a number
            D          | '12.50\\r'           |      | :12.50}
            ['null',D] | {'bytes':'£5'}       |      | --json-encoding avro
            D          | '12'                 |      | :12.00}
            D          | '12'                 | avro | :125.94}
            D          | '\\u0004â','12'      |      | :125.94}
            D          | '\\u0004â','£1.5'    |      | --json-encoding avro
            D          | '12','\\u0004â'      |      | Earlier records were read as with --json-encoding plain
            'bytes'    | 'ÿ','abcd'           |      | 'YWJjZA=='
            [X,Y]      | {'id':1}             |      | fits both X and Y
            [X,Y]      | {'@type':'Y','id':1} |      | {'@type':'Y','id':1}
            [X,Y]      | {'Y':{'id':1}}       |      | {'@type':'Y','id':1}
            [X,'R']    | {'id':1}             |      | {'a':{'id':1}}
            """)
    void tellsPlainJsonFromAvrosOwn(
            String type, String values, InputNotation.@Nullable JsonEncoding encoding, String expected)
            throws Exception {
        String schema = type.replace("D", "{'type':'bytes','logicalType':'decimal','precision':18,'scale':2}")
                .replaceAll("[XY]", "{'type':'record','name':'$0','fields':[{'name':'id','type':'long'}]}");
        assertThat(outcome(schema, values, new InputNotation.Options(null, null, null, encoding, false)))
                .contains(expected);
    }

    private static String outcome(String type, String values, InputNotation.Options options) throws Exception {
        ParsedSchema schema = AvroSamples.parse(AvroSamples.recordOf(type));
        var notation = new InputNotation(options);
        byte[] payload = {};
        try {
            for (JsonNode value : JSON.readTree(quoted("[" + values + "]"))) {
                payload = schema.encode(JSON.createObjectNode().set("a", value), List.of(), notation);
            }
        } catch (SchemaMismatchException e) {
            return String.valueOf(e.getMessage());
        }
        return JSON.writeValueAsString(schema.decode(ByteBuffer.wrap(payload), List.of()))
                .replace('"', '\'');
    }
}
