package io.millrace.network.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.network.TestCertificate;
import io.millrace.security.ClusterKey;
import io.millrace.security.tls.BrokerTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class TlsHandlerTest {
    @TempDir
    static Path folder = Path.of("");

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final EmbeddedChannel server = new EmbeddedChannel();
    private final EmbeddedChannel client =
            new EmbeddedChannel(new SslHandler(new BrokerTls(ClusterKey.random()).engine()));

    @BeforeAll
    static void makeCertificate() throws IOException, InterruptedException {
        new TestCertificate(folder.resolve("key.p12")).create();
    }

    @BeforeEach
    void shakeHands() throws IOException {
        var tls = new TlsHandler(
                new TestCertificate(folder.resolve("key.p12")).listener().forClient(), ImmediateExecutor.INSTANCE);
        server.config().setAllocator(allocator);
        server.pipeline().addLast(tls);
        for (int flight = 0; flight < 2; flight++) {
            receive(sentBy(client), 7);
            client.writeInbound(sentBy(server));
        }
        assertThat(tls.handshakeFuture().isSuccess()).isTrue();
    }

    @AfterEach
    void releasesAllMemory() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5, 1_400, 16_384, 16_407, 65_536})
    void decryptsRecordsThatArriveInReadsOfAnySize(int readBytes) {
        byte[] sent = new byte[70_000];
        new Random(1).nextBytes(sent);
        client.writeOutbound(Unpooled.wrappedBuffer(sent, 0, 10));
        client.writeOutbound(Unpooled.wrappedBuffer(sent, 10, sent.length - 10));

        receive(sentBy(client), readBytes);

        ByteBuf decrypted = Unpooled.buffer();
        for (ByteBuf next = server.readInbound(); next != null; next = server.readInbound()) {
            decrypted.writeBytes(next);
            next.release();
        }
        assertThat(decrypted).isEqualTo(Unpooled.wrappedBuffer(sent));
    }

    @Test
    void keepsNoHeapForAnIncompleteRecord() {
        client.writeOutbound(Unpooled.wrappedBuffer(new byte[30_000]));

        receive(sentBy(client).writerIndex(25_000), 25_000);

        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    @Test
    void rejectsBytesThatAreNoRecordWithoutWaitingForMore() {
        assertThatThrownBy(() -> receive(Unpooled.buffer().writeLong(-1), 8))
                .hasCauseInstanceOf(NotSslRecordException.class);
    }

    private static ByteBuf sentBy(EmbeddedChannel channel) {
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            all.writeBytes(next);
            next.release();
        }
        return all;
    }

    private void receive(ByteBuf bytes, int readBytes) {
        while (bytes.isReadable()) {
            int count = Math.min(readBytes, bytes.readableBytes());
            server.writeInbound(allocator.heapBuffer(count).writeBytes(bytes, count));
        }
    }
}
