package io.millrace.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.entry;

import io.millrace.broker.activity.ActivityRows.LagRow;
import io.millrace.broker.activity.ActivityRows.TopicRow;
import io.millrace.protocol.operation.RecordJson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowJsonTest {
    @Test
    void writesOnlyTheComponentsInTheirOrder() {
        assertThat(RecordJson.write(new LagRow("g", "t", 1, 2, 3, 1, -1, "classic", true)))
                .isEqualTo("{\"group\":\"g\",\"topic\":\"t\",\"partition\":1,\"committedOffset\":2,\"endOffset\":3,"
                        + "\"lag\":1,\"lagMs\":-1,\"type\":\"classic\",\"uncommitted\":true}");
    }

    @Test
    void fieldsKeepTheTypesOfTheComponents() {
        assertThat(RecordJson.fields(new TopicRow("t", 5, 1, 0.5, 0)))
                .containsExactly(
                        entry("topic", "t"),
                        entry("sizeBytes", 5L),
                        entry("bytesInPerSecond", 1.0),
                        entry("recordsInPerSecond", 0.5),
                        entry("bytesOutPerSecond", 0.0));
    }

    @Test
    void readsTheRowsOfOtherVersions() {
        assertThat(RecordJson.read(LagRow.class, "{\"group\":\"g\",\"newer\":{\"lag\":9},\"lag\":4}"))
                .isEqualTo(new LagRow("g", "", 0, 0, 0, 4, 0, "", false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "7", "[]", "{\"lag\":\"many\"}", "{\"lag\":4"})
    void rejectsDamagedRows(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> RecordJson.read(LagRow.class, text));
    }
}
