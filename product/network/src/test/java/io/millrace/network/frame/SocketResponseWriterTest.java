package io.millrace.network.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class SocketResponseWriterTest {
    private static final int NUMBERS_PER_RESPONSE = 101;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final EventLoopGroup eventLoop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final AtomicInteger queuedWrites = new AtomicInteger();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Channel channel;
    private final Socket client;
    private final ResponseWriter writer;

    private static final class CountedWrites extends ChannelOutboundHandlerAdapter {
        private final AtomicInteger count;

        CountedWrites(AtomicInteger count) {
            this.count = count;
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            count.incrementAndGet();
            var _ = context.write(message, promise);
        }
    }

    SocketResponseWriterTest() throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            channel = new Bootstrap()
                    .group(eventLoop)
                    .channel(EpollSocketChannel.class)
                    .option(ChannelOption.ALLOCATOR, allocator)
                    .option(ChannelOption.SO_SNDBUF, 64 << 10)
                    .handler(new CountedWrites(queuedWrites))
                    .connect(listener.getLocalSocketAddress())
                    .sync()
                    .channel();
            client = listener.accept();
        }
        client.setSoTimeout(60_000);
        writer = eventLoop
                .submit(() -> SocketResponseWriter.forPlaintext(channel, new NetworkTraffic()))
                .get();
    }

    @AfterEach
    void releasesAllMemory() throws Exception {
        client.close();
        var _ = eventLoop.shutdownGracefully(0, 1, TimeUnit.MINUTES).sync();
        await().until(() -> allocator.metric().usedDirectMemory() == 0);
    }

    @Test
    void bypassesTheQueueUntilTheSocketIsFull() throws Exception {
        eventLoop.submit(this::respond).get();
        assertThat(queuedWrites).hasValue(0);
        while (queuedWrites.get() < 10) {
            eventLoop.submit(this::respond).get();
        }
        assertAllArriveInOrder();
    }

    @Test
    void doesNotOvertakeWhatIsQueuedAndNotFlushed() throws Exception {
        eventLoop
                .submit(() -> {
                    writeNumbers(ResponseWriter.BUFFER_BYTES_MIN);
                    writer.finish();
                    respond();
                })
                .get();
        assertAllArriveInOrder();
    }

    @Test
    void closesTheChannelIfTheClientIsGone() throws Exception {
        eventLoop
                .submit(() -> {
                    client.setSoLinger(true, 0);
                    client.close();
                    while (channel.isOpen() && queuedWrites.get() == 0) {
                        respond();
                    }
                    assertThat(channel.isOpen()).isFalse();
                    respond();
                    return channel;
                })
                .get();
    }

    private void respond() {
        writeNumbers(NUMBERS_PER_RESPONSE);
        writer.flush();
    }

    private void writeNumbers(int count) {
        for (int i = 0; i < count; i++) {
            writer.writeInt(numbers.getAndIncrement());
        }
    }

    private void assertAllArriveInOrder() throws IOException {
        var in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
        for (int expected = 0; expected < numbers.get(); expected++) {
            assertThat(in.readInt()).isEqualTo(expected);
        }
    }
}
