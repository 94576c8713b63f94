package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.TimeRange;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class FetchedRangesTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");
    private final RecordSource.Cursor cursor = new FetchedRanges(
                    Map.of(PARTITION, 5L),
                    Map.of(PARTITION, 7L),
                    TimeRange.ALL,
                    () -> consumer,
                    Duration.ofSeconds(1),
                    () -> {})
            .open();

    @Test
    void endsBeforeRecordsThatArrivedLater() {
        var record = new ConsumerRecord<>("t", 0, 5, new byte[0], new byte[0]);
        consumer.addRecord(record);
        consumer.addRecord(new ConsumerRecord<>("t", 0, 7, new byte[0], new byte[0]));
        assertThat(cursor.next()).isSameAs(record);
        assertThat(cursor.next()).isNull();
    }

    @Test
    void failsIfRetentionDeletesUnreadRecords() {
        consumer.setPollException(new OffsetOutOfRangeException(Map.of(PARTITION, 5L)));
        assertThatThrownBy(cursor::next).hasMessageContaining("Offset 5 of t-0 was deleted");
    }

    @Test
    void failsIfRecordsDoNotArrive() {
        assertThatThrownBy(cursor::next).isInstanceOf(TimeoutException.class);
    }
}
