package io.millrace.network.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendBufferTest {
    @ParameterizedTest
    @CsvSource({"262144, true", "-1, false", "8388608, false"})
    void growsOnlyAFixedSmallBufferForAFollower(int configuredBytes, boolean grows) throws IOException {
        try (SocketChannel socket = SocketChannel.open()) {
            int before = socket.setOption(StandardSocketOptions.SO_SNDBUF, 8 << 10)
                    .getOption(StandardSocketOptions.SO_SNDBUF);

            new SendBuffer(new NioSocketChannel(socket), configuredBytes).growForFollower();

            assertThat(socket.getOption(StandardSocketOptions.SO_SNDBUF) > before)
                    .isEqualTo(grows);
        }
    }
}
