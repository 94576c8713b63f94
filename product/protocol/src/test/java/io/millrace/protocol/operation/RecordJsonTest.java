package io.millrace.protocol.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordJsonTest {
    record Row(String name, long lag, double rate, boolean done) {}

    record Nested(List<Row> rows, Map<Integer, TopicPartition> byId, Optional<TimeUnit> unit) {}

    @Test
    void writesTheComponentsInTheirOrder() {
        assertThat(RecordJson.write(new Row("g", -1, 0.5, true)))
                .isEqualTo("{\"name\":\"g\",\"lag\":-1,\"rate\":0.5,\"done\":true}");
    }

    @Test
    void readsWhatItWrites() {
        var nested = new Nested(
                List.of(new Row("\"ü", Long.MAX_VALUE, Double.NaN, true)),
                Map.of(1, new TopicPartition("t", 2)),
                Optional.of(TimeUnit.DAYS));
        assertThat(RecordJson.decode(Nested.class, RecordJson.encode(nested))).isEqualTo(nested);
    }

    @Test
    void readsTheRecordsOfOtherVersions() {
        assertThat(RecordJson.read(Nested.class, "{\"rows\":[{\"newer\":{\"lag\":9},\"lag\":4}]}"))
                .isEqualTo(new Nested(List.of(new Row("", 4, 0, false)), Map.of(), Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "7",
                "[]",
                "{\"lag\":\"many\"}",
                "{\"lag\":4",
                "{\"name\":[]}",
                "{\"a\":[",
                "{\"a\":",
                "{\"done\":\"yes\"}"
            })
    void rejectsMalformedRecords(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> RecordJson.read(Row.class, text));
    }
}
