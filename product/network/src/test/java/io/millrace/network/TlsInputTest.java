package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.frame.FrameReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class TlsInputTest {
    @Test
    void releasesUnsentRecordsOfClientThatDoesNotRead() {
        var channel = new EmbeddedChannel(new TlsInput(FrameReader.unlimited())) {
            @Override
            protected void doWrite(ChannelOutboundBuffer unsent) {
                // The socket is full.
            }
        };
        ByteBuf record = Unpooled.buffer(1).writeByte(0);
        for (int count = 0; count < 20_000; count++) {
            var _ = channel.pipeline().write(record.retain());
        }
        channel.flush();

        channel.pipeline().fireChannelReadComplete();

        assertThat(record.refCnt()).isOne();
        assertThat(channel.closeFuture().isDone()).isTrue();
    }
}
