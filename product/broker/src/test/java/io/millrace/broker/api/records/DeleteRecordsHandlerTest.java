package io.millrace.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeleteRecordsHandlerTest {
    private BrokerFixture broker;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.create("t", 1);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void deletesRecordsBeforeOffset() throws Exception {
        for (int i = 0; i < 5; i++) {
            broker.produce("t", 0, "v" + i);
        }
        assertThat(delete("t", 0, 3).lowWatermark()).isEqualTo(3);
        assertThat(delete("t", 0, 1).lowWatermark()).isEqualTo(3);
        assertThat(delete("t", 0, -1).lowWatermark()).isEqualTo(5);
        assertThat(broker.produce("t", 0, "next").logStartOffset()).isEqualTo(5);
    }

    @Test
    void needsNoTimeoutWithoutFollowers() throws Exception {
        for (int offset = 1; offset <= 5; offset++) {
            broker.produce("t", 0, "v");

            assertThat(delete("t", 0, offset, 0).lowWatermark()).isEqualTo(offset);
        }
    }

    @Test
    void rejectsOffsetsOutOfRange() throws Exception {
        broker.produce("t", 0, "v");

        assertThat(error(delete("t", 0, 2))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(error(delete("t", 0, -2))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(delete("t", 0, 2).lowWatermark()).isEqualTo(-1);
    }

    @Test
    void rejectsUnknownInternalAndCompactedTopics() throws Exception {
        broker.create("__consumer_offsets", 1);
        assertThat(error(delete("x", 0, 0))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(delete("t", 1, 0))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(delete("__consumer_offsets", 0, 0))).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        broker.configure("t", Map.of("cleanup.policy", "compact"));
        assertThat(error(delete("t", 0, 0))).isEqualTo(Errors.POLICY_VIOLATION);
    }

    @Test
    void deletesRecordsUnlessTopicIsOnlyCompacted() throws Exception {
        for (String policy : List.of("", "delete", "compact,delete")) {
            broker.configure("t", Map.of("cleanup.policy", policy));
            assertThat(error(delete("t", 0, 0))).as("cleanup.policy=%s", policy).isEqualTo(Errors.NONE);
        }
    }

    private DeleteRecordsPartitionResult delete(String topic, int partition, long offset) throws Exception {
        return delete(topic, partition, offset, 60_000);
    }

    private DeleteRecordsPartitionResult delete(String topic, int partition, long offset, int timeoutMs)
            throws Exception {
        DeleteRecordsTopic topicRequest = new DeleteRecordsTopic().setName(topic);
        topicRequest
                .partitions()
                .add(new DeleteRecordsPartition().setPartitionIndex(partition).setOffset(offset));
        DeleteRecordsRequestData request =
                new DeleteRecordsRequestData().setTopics(List.of(topicRequest)).setTimeoutMs(timeoutMs);
        return broker.send(new DeleteRecordsHandler(broker.replicas), 2, request, DeleteRecordsResponseData.class)
                .topics()
                .find(topic)
                .partitions()
                .find(partition);
    }

    private static Errors error(DeleteRecordsPartitionResult result) {
        return Errors.forCode(result.errorCode());
    }
}
