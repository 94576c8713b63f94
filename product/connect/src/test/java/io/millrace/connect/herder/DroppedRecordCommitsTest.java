package io.millrace.connect.herder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.junit.jupiter.api.Test;

class DroppedRecordCommitsTest {
    private static final TopicPartition FIRST = new TopicPartition("t", 0);
    private static final TopicPartition SECOND = new TopicPartition("t", 1);

    private final ScriptedTask plugin = new ScriptedTask();
    private final SinkTask task = new DroppedRecordCommits(plugin);

    private static final class ScriptedTask extends SinkTask {
        private Map<TopicPartition, OffsetAndMetadata> chosen = Map.of();
        private boolean isDown;

        @Override
        public void put(Collection<SinkRecord> records) {
            if (isDown) {
                throw new RetriableException("The target is down");
            }
        }

        @Override
        public Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> consumed) {
            consumed.clear();
            return chosen;
        }

        @Override
        public String version() {
            return "1";
        }

        @Override
        public void start(Map<String, String> config) {}

        @Override
        public void stop() {}
    }

    /** A transformation has renamed the topic of the record. */
    private void deliver(TopicPartition partition, long offset) {
        var read = new SinkRecord(partition.topic(), partition.partition(), null, null, null, "v", offset);
        task.put(List.of(read.newRecord("renamed", 7, null, null, null, "v", null)));
    }

    private static Map<TopicPartition, OffsetAndMetadata> at(long first) {
        return Map.of(FIRST, new OffsetAndMetadata(first));
    }

    private static Map<TopicPartition, OffsetAndMetadata> at(long first, long second) {
        return Map.of(FIRST, new OffsetAndMetadata(first), SECOND, new OffsetAndMetadata(second));
    }

    @Test
    void commitsDroppedRecordsAfterTheLastOneThatTheTaskHasConfirmed() {
        deliver(FIRST, 4);
        plugin.chosen = Map.of(FIRST, new OffsetAndMetadata(5, "file-3"));
        assertThat(task.preCommit(at(6))).isEqualTo(Map.of(FIRST, new OffsetAndMetadata(6, "file-3")));

        plugin.chosen = Map.of();
        assertThat(task.preCommit(at(9))).isEqualTo(at(9));
    }

    @Test
    void commitsDroppedRecordsThatAreTheFirstOfARun() {
        assertThat(task.preCommit(at(3))).isEqualTo(at(3));
    }

    @Test
    void keepsTheOffsetOfAPartitionWithAnUnconfirmedRecord() {
        deliver(FIRST, 4);
        deliver(SECOND, 4);
        plugin.chosen = at(4, 5);

        assertThat(task.preCommit(at(9, 9))).isEqualTo(at(4, 9));
    }

    @Test
    void commitsNothingForATaskThatConfirmsNothing() {
        deliver(FIRST, 4);

        assertThat(task.preCommit(at(5, 9))).isEmpty();
    }

    @Test
    void countsARecordWhoseDeliveryHasFailedAsUnconfirmed() {
        plugin.isDown = true;
        assertThatThrownBy(() -> deliver(FIRST, 4)).isInstanceOf(RetriableException.class);
        plugin.chosen = at(2);

        assertThat(task.preCommit(at(4))).isEqualTo(at(2));
    }

    @Test
    void takesNoOffsetBeyondTheConsumedOneAsAConfirmation() {
        deliver(FIRST, 4);
        plugin.chosen = at(100);
        assertThat(task.preCommit(at(6))).isEqualTo(at(100));

        plugin.chosen = Map.of();
        assertThat(task.preCommit(at(6))).isEmpty();
    }

    @Test
    void forgetsTheRecordsOfARevokedPartition() {
        deliver(SECOND, 4);
        task.close(List.of(SECOND));

        assertThat(task.preCommit(at(3))).isEqualTo(at(3));
    }

    /** A method that a later version of Kafka adds would not reach the plug-in. */
    @Test
    void overridesEveryMethodOfASinkTask() {
        assertThat(Stream.of(DroppedRecordCommits.class.getMethods()).map(Method::getDeclaringClass))
                .containsOnly(DroppedRecordCommits.class, Object.class);
    }
}
