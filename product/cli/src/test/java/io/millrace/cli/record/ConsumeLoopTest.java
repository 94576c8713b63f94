package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.print.TextFormatter;
import io.millrace.insight.lag.StartPoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ConsumeLoopTest {
    @Test
    void waitsForAnotherLeaderWhenTheBootstrapBrokerHasStopped() {
        assertThat(readToTheEndAfter(19)).isEqualTo("a\n");
    }

    @Test
    void failsWithoutRecordsAndAConnectionAfterTheTimeout() {
        assertThatThrownBy(() -> readToTheEndAfter(20))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining("cannot connect to 127.0.0.1:0 any more");
    }

    @Test
    void waitsBeyondTheTimeoutOnlyForAReachableReplicaOfAnUnfinishedPartition() throws IOException {
        try (var broker = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            var running = new Node(1, broker.getInetAddress().getHostAddress(), broker.getLocalPort());

            assertThat(readToTheEndAfter(20, running, Node.noNode())).isEqualTo("a\n");
            assertThatThrownBy(() -> readToTheEndAfter(20, Node.noNode(), running))
                    .isInstanceOf(TimeoutException.class);
        }
    }

    private static String readToTheEndAfter(int emptyPolls) {
        return readToTheEndAfter(emptyPolls, Node.noNode(), Node.noNode());
    }

    /** Twenty empty polls stand for the default timeout. Nothing can listen on port 0. */
    private static String readToTheEndAfter(int emptyPolls, Node replica, Node replicaOfEmptyPartition) {
        ClientOptions client = CommandLine.populateCommand(new ClientOptions(), "-b", "127.0.0.1:0");
        var selection = new ConsumeCommand.Selection(
                TopicChoice.of(List.of("t"), null),
                new StartPoint.Beginning(),
                false,
                List.of(),
                new FilterOptions(),
                Long.MAX_VALUE,
                new StartPoint.End());
        var output = new StringWriter();
        var printer =
                new RecordDestination.Printer(new TextFormatter(false, false, false, ""), new PrintWriter(output));
        try (var consumer = new MockConsumer<byte[], byte[]>("earliest")) {
            consumer.updatePartitions(
                    "t",
                    List.of(
                            new PartitionInfo("t", 0, null, new Node[] {replica}, null),
                            new PartitionInfo("t", 1, null, new Node[] {replicaOfEmptyPartition}, null)));
            consumer.updateBeginningOffsets(Map.of(new TopicPartition("t", 0), 0L, new TopicPartition("t", 1), 0L));
            consumer.updateEndOffsets(Map.of(new TopicPartition("t", 0), 1L, new TopicPartition("t", 1), 0L));
            for (int i = 0; i < emptyPolls; i++) {
                consumer.scheduleNopPollTask();
            }
            consumer.schedulePollTask(
                    () -> consumer.addRecord(new ConsumerRecord<>("t", 0, 0, null, new byte[] {'a'})));
            assertThat(new ConsumeLoop(consumer, Map.of(), selection, printer, client).run())
                    .isTrue();
        }
        return output.toString();
    }
}
