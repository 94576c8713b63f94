package io.millrace.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.peer.BrokerConnection.ResponseFuture;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerConnectionPoolTest implements BrokerConnectionPool.Connector {
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final BrokerConnectionPool pool = pool(ApiKeys.LIST_OFFSETS);
    private boolean reachable = true;

    /** The results of the next attempts to connect. */
    private final Queue<CompletableFuture<BrokerConnection>> attempts = new ArrayDeque<>();

    @Override
    public CompletableFuture<BrokerConnection> connect(Runnable onRoom) {
        if (!attempts.isEmpty()) {
            return attempts.remove();
        }
        if (!reachable) {
            return CompletableFuture.failedFuture(new IOException("Connection refused"));
        }
        var connection = new BrokerConnection(false, onRoom);
        channels.add(new EmbeddedChannel(connection));
        return CompletableFuture.completedFuture(connection);
    }

    @Override
    public boolean canAuthenticate() {
        return false;
    }

    @AfterEach
    void closeChannels() {
        reachable = false;
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    private BrokerConnectionPool pool(ApiKeys key) {
        return new BrokerConnectionPool(1, new RequestKind(RequestKind.Sender.BROKER, key), this);
    }

    private static List<CompletableFuture<Integer>> send(BrokerConnectionPool to, int count, int bytes) {
        List<CompletableFuture<Integer>> responses = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            ResponseFuture<Integer> response = new ResponseFuture<>(frame -> {
                int value = frame.readInt();
                frame.release();
                return value;
            });
            to.send(
                    ByteBuffer.allocate(bytes).putInt(0, bytes - Integer.BYTES).putInt(Integer.BYTES, number),
                    response);
            responses.add(response);
        }
        return responses;
    }

    /** Responds to each request with its own bytes. */
    private void echo() {
        for (EmbeddedChannel channel : channels) {
            var reader = channel.pipeline().get(BrokerConnection.class).reader();
            for (ByteBuf sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
                channel.writeInbound(reader.readBuffer(channel.alloc()).writeBytes(sent));
                sent.release();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"LIST_OFFSETS, 8, 1", "WRITE_SHARE_GROUP_STATE, 4, 256"})
    void sendsThousandsOfRequestsOnAFewConnections(ApiKeys key, int connections, int inFlight) {
        var responses = send(pool(key), 3_000, 16);

        assertThat(channels)
                .hasSize(connections)
                .allMatch(each -> each.outboundMessages().size() == inFlight);
        echo();
        assertThat(responses.stream().map(response -> response.getNow(-1)).toList())
                .isEqualTo(IntStream.range(0, 3_000).boxed().toList());
    }

    @Test
    void closesIdleConnectionsAfterABurst() {
        send(pool, 100, 16);
        echo();
        send(pool, 1, 16);

        pool.expire(System.nanoTime() + 2 * BrokerConnectionPool.IDLE_NANOS_MAX, Long.MAX_VALUE);

        assertThat(channels).filteredOn(EmbeddedChannel::isOpen).containsExactly(channels.getFirst());
    }

    @Test
    void failsWaitingAndSentRequestsAfterTheTimeout() {
        var responses = send(pool, 100, 16);

        pool.expire(System.nanoTime() + 2, 1);

        assertThat(responses).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void connectsAgainAfterALoginThatHangs() {
        var hanging = new CompletableFuture<BrokerConnection>();
        attempts.add(hanging);
        var first = send(pool, 1, 16);

        pool.expire(System.nanoTime() + 2, 1);
        var second = send(pool, 1, 16);
        echo();

        assertThat(first.getFirst()).isCompletedExceptionally();
        assertThat(second.getFirst()).isCompletedWithValue(0);
        hanging.complete(connect(() -> {}).join());
        assertThat(channels).map(EmbeddedChannel::isOpen).containsExactly(true, false);
    }

    @Test
    void waitsForALoginThatIsSlow() {
        var slow = new CompletableFuture<BrokerConnection>();
        attempts.add(slow);
        var responses = send(pool, 1, 16);

        pool.expire(System.nanoTime(), Long.MAX_VALUE);
        slow.complete(connect(() -> {}).join());
        echo();

        assertThat(responses.getFirst()).isCompletedWithValue(0);
        assertThat(channels).hasSize(1);
    }

    @Test
    void failsWaitingRequestsIfTheBrokerHasStopped() {
        var responses = send(pool, 100, 16);

        closeChannels();

        assertThat(responses).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void boundsWaitingRequests() {
        var responses = send(pool, 30, BrokerConnectionPool.WAITING_BYTES_MAX / 16);

        assertThat(responses).filteredOn(response -> !response.isDone()).hasSize(8 + 16);
    }
}
