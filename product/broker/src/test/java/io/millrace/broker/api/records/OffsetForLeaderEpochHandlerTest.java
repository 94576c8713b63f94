package io.millrace.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffsetForLeaderEpochHandlerTest {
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
    void returnsStartOfNextEpochAsEndOffset() throws Exception {
        int first = broker.partition("t", 0).leaderEpoch();
        broker.produce("t", 0, "a", "b");
        broker.cluster.register(0, false, TestCluster.LISTENER);
        int second = broker.partition("t", 0).leaderEpoch();
        broker.produce("t", 0, "c");

        assertThat(second).isGreaterThan(first);
        assertThat(endOf("t", 0, first, -1)).satisfies(end -> {
            assertThat(end.errorCode()).isZero();
            assertThat(end.leaderEpoch()).isEqualTo(first);
            assertThat(end.endOffset()).isEqualTo(2);
        });
        assertThat(endOf("t", 0, second, second).endOffset()).isEqualTo(3);
        assertThat(endOf("t", 0, second + 5, -1).endOffset()).isEqualTo(-1);
    }

    @Test
    void rejectsUnknownPartitionsAndEpochs() throws Exception {
        int epoch = broker.partition("t", 0).leaderEpoch();

        assertThat(endOf("x", 0, 0, -1).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(endOf("t", 1, 0, -1).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(endOf("t", 0, 0, epoch + 1).errorCode()).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH.code());
    }

    private EpochEndOffset endOf(String topic, int partition, int epoch, int currentEpoch) throws Exception {
        OffsetForLeaderTopic topicRequest = new OffsetForLeaderTopic().setTopic(topic);
        topicRequest
                .partitions()
                .add(new OffsetForLeaderPartition()
                        .setPartition(partition)
                        .setLeaderEpoch(epoch)
                        .setCurrentLeaderEpoch(currentEpoch));
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
        request.topics().add(topicRequest);
        return broker.send(
                        new OffsetForLeaderEpochHandler(broker.replicas),
                        4,
                        request,
                        OffsetForLeaderEpochResponseData.class)
                .topics()
                .find(topic)
                .partitions()
                .getFirst();
    }
}
