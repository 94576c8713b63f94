package io.millrace.rest.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ReadCursorTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    @Test
    void largestCursorFitsTheHeaderLimitOfProxies() {
        ReadCursor cursor = ReadCursor.of(TOPIC, ReadCursor.PARTITIONS_MAX, Optional.empty());
        cursor.inTurn().forEach(partition -> cursor.moveTo(partition, partition % 2 * 8_000_000_000L + partition));
        cursor.inTurn().forEach(partition -> cursor.confirm(partition, 500 + partition % 60));
        ReadCursor parsed = ReadCursor.parse(cursor.text());
        assertThat(cursor.text()).hasSizeLessThan(8_100);
        assertThat(cursor.inTurn()).allMatch(partition -> parsed.offset(partition) == cursor.offset(partition));
        assertThat(cursor.inTurn()).allMatch(partition -> parsed.leaderEpoch(partition) == 500 + partition % 60);
        assertThatThrownBy(() -> cursor.growTo(1001)).hasMessageContaining("partition=0-999");
    }

    @Test
    void refusesEveryCutOffCursor() {
        String text = ReadCursor.of(TOPIC, 20, Optional.empty()).text();
        IntStream.range(0, text.length())
                .forEach(length -> assertThatThrownBy(() -> ReadCursor.parse(text.substring(0, length)))
                        .hasMessageContaining("cursor is invalid"));
    }

    @Test
    void keepsOffsetsWhenItIsSplit() {
        ReadCursor all = ReadCursor.of(TOPIC, 3, Optional.empty());
        all.moveTo(2, 7);
        all.confirm(2, 4);
        ReadCursor part =
                ReadCursor.parse(all.limitedTo(new ReadCursor.Span(2, 3)).text());
        part.growTo(9);
        assertThat(part.inTurn().mapToLong(part::offset)).containsExactly(7L, 0L);
        assertThat(part.inTurn().map(part::leaderEpoch)).containsExactly(4, 0);
        assertThat(all.limitedTo(new ReadCursor.Span(5, 5)).offset(5)).isZero();
        assertThatThrownBy(() -> part.limitedTo(new ReadCursor.Span(1, 2))).hasMessageContaining("partitions 2 to 3");
    }
}
