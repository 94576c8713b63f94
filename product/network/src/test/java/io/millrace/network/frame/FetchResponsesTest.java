package io.millrace.network.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkServer;
import io.millrace.network.TestCertificate;
import io.millrace.network.TestClient;
import io.millrace.network.TestHandlers.ManualFetchHandler;
import io.millrace.network.TlsListener;
import io.millrace.security.ClusterKey;
import io.millrace.security.tls.BrokerTls;
import io.millrace.system.BlockingPool;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends records from log files to clients, and releases their slices whatever happens. */
@ParameterizedClass
@CsvSource({"true,false", "false,false", "true,true"})
@Tag("system")
class FetchResponsesTest {
    private static final int VERSION = 12;
    private static final int FILE_BYTES = 4 << 20;

    @TempDir
    static Path folder = Path.of("");

    private final boolean epoll;

    /** Its sockets accept any certificate. Null without TLS. */
    private final @Nullable BrokerTls tls;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final ManualFetchHandler fetches = new ManualFetchHandler();
    private final byte[] contents = new byte[FILE_BYTES];
    private CountedSlices slices;
    private NetworkServer server;
    private InetSocketAddress address;

    FetchResponsesTest(boolean epoll, boolean encrypted) {
        this.epoll = epoll && Epoll.isAvailable();
        this.tls = encrypted ? new BrokerTls(ClusterKey.random()) : null;
    }

    @BeforeAll
    static void makeCertificate() throws IOException, InterruptedException {
        certificate().create();
    }

    private static TestCertificate certificate() {
        return new TestCertificate(folder.resolve("key.p12"));
    }

    private TestClient connect(int receiveBufferBytes) throws IOException {
        return new TestClient(address, receiveBufferBytes, tls == null ? null : tls.sockets());
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        new Random(5).nextBytes(contents);
        slices = new CountedSlices(directory.resolve("segment"), contents);
        server = new NetworkServer(
                NetworkConfig.DEFAULTS,
                (magic, socket) -> {},
                new BlockingPool("request", BlockingPool.MANY_TASKS),
                epoll,
                allocator);
        server.serve(new RequestDispatcher(List.of(fetches)));
        address = server.listen(
                "TEST",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                tls == null ? null : new TlsListener(certificate().listener(), tls),
                null);
    }

    @AfterEach
    void releasesAllSlicesAndMemory() throws IOException {
        await().until(() -> slices.held() == 0);
        server.close();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        slices.close();
    }

    @Test
    void sendsSlicesOfAllSizes() throws IOException {
        int copiedMax = ResponseWriter.COPIED_SLICE_BYTES_MAX;
        int[] sizes = {0, 1, 100, copiedMax - 1, copiedMax, copiedMax + 1, 100_000, 3 << 20, 7};
        try (TestClient client = connect(0)) {
            request(client, 1);
            await().until(() -> fetches.pending.size() == 1);
            FetchResponseData response = new FetchResponseData();
            FetchableTopicResponse topic = new FetchableTopicResponse().setTopic("t");
            response.responses().add(topic);
            for (int i = 0; i < sizes.length; i++) {
                topic.partitions().add(partition(i, 1000L * i, sizes[i]));
            }
            fetches.answerNext(response);

            FetchResponseData received = new FetchResponseData();
            assertThat(client.receive(ApiKeys.FETCH, VERSION, received)).isEqualTo(1);
            List<PartitionData> partitions = received.responses().getFirst().partitions();
            for (int i = 0; i < sizes.length; i++) {
                assertThat(bytes(partitions.get(i)))
                        .isEqualTo(Arrays.copyOfRange(contents, 1000 * i, 1000 * i + sizes[i]));
            }
        }
    }

    @Test
    void sendsAllResponsesToSlowClient() throws IOException {
        try (TestClient client = connect(8 << 10)) {
            int responses = 20;
            for (int i = 0; i < responses; i++) {
                request(client, i);
            }
            await().until(() -> fetches.pending.size() == responses);
            for (int i = 0; i < responses; i++) {
                fetches.answerNext(response(i * 100L, 1 << 20));
            }
            for (int i = 0; i < responses; i++) {
                FetchResponseData received = new FetchResponseData();
                assertThat(client.receive(ApiKeys.FETCH, VERSION, received)).isEqualTo(i);
                assertThat(bytes(received.responses().getFirst().partitions().getFirst()))
                        .isEqualTo(Arrays.copyOfRange(contents, i * 100, i * 100 + (1 << 20)));
            }
        }
    }

    @Test
    void releasesSlicesWhenClientDisconnects() throws IOException {
        try (TestClient client = connect(8 << 10)) {
            for (int i = 0; i < 10; i++) {
                request(client, i);
            }
            await().until(() -> fetches.pending.size() == 10);
            for (int i = 0; i < 8; i++) {
                fetches.answerNext(response(0, i % 2 == 0 ? 2 << 20 : 10_000));
            }
            assertThat(client.socket().getInputStream().read()).isGreaterThanOrEqualTo(0);
        }
        await().until(() -> server.connectionCount() == 0);
        // Responses that complete after the disconnect are released as well.
        fetches.answerNext(response(0, 1 << 20));
        fetches.answerNext(response(0, 100));
    }

    @Test
    void closesConnectionIfFileEndsEarly() throws IOException {
        try (TestClient client = connect(0)) {
            request(client, 1);
            await().until(() -> fetches.pending.size() == 1);
            fetches.answerNext(response(FILE_BYTES - 50, 100));

            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void closesConnectionIfFileEndsWithinALargeSlice() throws IOException {
        try (TestClient client = connect(0)) {
            request(client, 1);
            await().until(() -> fetches.pending.size() == 1);
            fetches.answerNext(response(FILE_BYTES - 200_000, 1 << 20));

            assertThatIOException()
                    .isThrownBy(() -> client.receive(ApiKeys.FETCH, VERSION, new FetchResponseData()))
                    .isNotInstanceOf(SocketTimeoutException.class);
        }
    }

    /** A read of unmapped memory from /proc/self/mem fails with EIO. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void closesConnectionAndReportsLogDirectoryIfFileCannotBeRead() throws IOException {
        try (CountedSlices unreadable = new CountedSlices(Path.of("/proc/self/mem"));
                TestClient client = connect(0)) {
            request(client, 1);
            await().until(() -> fetches.pending.size() == 1);
            FetchResponseData response = response(0, 100);
            response.responses()
                    .getFirst()
                    .partitions()
                    .add(new PartitionData().setPartitionIndex(1).setRecords(unreadable.slice(0, 100)));
            fetches.answerNext(response);

            assertThat(client.isClosedByServer()).isTrue();
            assertThat(unreadable.failures()).hasSize(1);
            await().until(() -> unreadable.held() == 0);
        }
    }

    @Test
    void reportsLogDirectoryForFileErrorsButNotForSocketErrors() {
        LogSliceRegion region = new LogSliceRegion(slices.slice(0, 100));
        region.transferFailed(new IOException("sendfile(..) failed with error(-104): Connection reset by peer"));
        region.transferFailed(new IOException("sendfile(..) failed with error(-32): Broken pipe"));
        region.transferFailed(new ClosedChannelException());
        assertThat(slices.failures()).isEmpty();
        region.transferFailed(new IOException("sendfile(..) failed with error(-5): Input/output error"));
        assertThat(slices.failures()).hasSize(1);
        region.release();
    }

    @Test
    void releasesSlicesWhenServerCloses() throws IOException {
        try (TestClient client = connect(8 << 10)) {
            request(client, 1);
            request(client, 2);
            await().until(() -> fetches.pending.size() == 2);
            fetches.answerNext(response(0, 3 << 20));
            server.close();
            fetches.answerNext(response(0, 3 << 20));
        }
    }

    private static void request(TestClient client, int correlationId) throws IOException {
        client.send(ApiKeys.FETCH, VERSION, correlationId, new FetchRequestData());
    }

    private FetchResponseData response(long position, int size) {
        FetchableTopicResponse topic = new FetchableTopicResponse().setTopic("t");
        topic.partitions().add(partition(0, position, size));
        FetchResponseData response = new FetchResponseData();
        response.responses().add(topic);
        return response;
    }

    private PartitionData partition(int index, long position, int size) {
        return new PartitionData().setPartitionIndex(index).setRecords(slices.slice(position, size));
    }

    private static byte[] bytes(PartitionData partition) {
        ByteBuffer buffer = ((MemoryRecords) Objects.requireNonNull(partition.records())).buffer();
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
