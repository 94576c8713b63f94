package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelConfig;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChannelSocketTest {
    private static final int BUFFERED_BYTES_MAX = 1 << 20;

    private final ObservedChannel channel = new ObservedChannel();
    private final ChannelSocket socket =
            new ChannelSocket(channel, Unpooled.wrappedBuffer(new byte[BUFFERED_BYTES_MAX]));

    /** A channel that runs an action just before it stops reading. */
    private static final class ObservedChannel extends EmbeddedChannel {
        private final ChannelConfig observed = new DefaultChannelConfig(this) {
            @Override
            public ChannelConfig setAutoRead(boolean autoRead) {
                if (!autoRead) {
                    beforePause.run();
                }
                return super.setAutoRead(autoRead);
            }
        };

        private Runnable beforePause = () -> {};

        @Override
        public ChannelConfig config() {
            @Nullable ChannelConfig present = observed;
            return present == null ? super.config() : present; // the superclass constructor calls this, too
        }
    }

    private void read(int bytes) {
        try {
            assertThat(socket.getInputStream().readNBytes(bytes)).hasSize(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void pausesWhileTooManyBytesAreBuffered() {
        channel.pipeline().addLast(socket.handler());
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[10]));
        assertThat(channel.config().isAutoRead()).isFalse();

        read(BUFFERED_BYTES_MAX);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void continuesIfBufferedBytesAreReadJustBeforeItPauses() {
        channel.pipeline().addLast(socket.handler());
        channel.beforePause = () -> {
            channel.beforePause = () -> {};
            read(BUFFERED_BYTES_MAX);
        };
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[10]));
        read(10);

        assertThat(channel.config().isAutoRead()).isTrue();
    }
}
