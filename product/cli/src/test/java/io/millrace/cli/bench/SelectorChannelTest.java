package io.millrace.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.wire.BatchFetcher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;

class SelectorChannelTest {
    @Test
    void timesOutOnlyAfterTheThrottleTime() throws IOException {
        var config = new AdminClientConfig(Map.of("request.timeout.ms", 1));
        var response = RequestUtils.serialize(
                new ResponseHeaderData(), (short) 0, new FetchResponseData().setThrottleTimeMs(1_500), (short) 11);
        var delay = new QuotaDelay(BatchFetcher::throttleMs, () -> {});
        long startNanos = System.nanoTime();
        delay.received(response, startNanos);
        assertThat(delay.remainingNanos(startNanos)).isEqualTo(1_500_000_000);

        try (var broker = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            var node = new Node(0, "127.0.0.1", broker.getLocalPort());
            assertThatThrownBy(() -> {
                        try (var connection = SelectorChannel.connect(config, node, delay)) {
                            connection.channel().receive();
                        }
                    })
                    .isInstanceOf(SocketTimeoutException.class);
        }

        assertThat(System.nanoTime() - startNanos).isGreaterThan(1_400_000_000);
    }
}
