package io.millrace.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.cluster.join.BrokerRemovedException;
import io.millrace.broker.cluster.join.JoinClient;
import io.millrace.broker.cluster.join.JoinRequest;
import io.millrace.broker.cluster.join.JoinResponse;
import io.millrace.broker.cluster.join.JoinResponse.Admitted;
import io.millrace.broker.cluster.join.JoinResponse.Refused;
import io.millrace.broker.cluster.join.JoinResponse.Removed;
import io.millrace.broker.cluster.join.JoinResponse.Retry;
import io.millrace.broker.cluster.join.JoinResponse.WithoutCluster;
import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkServer;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends requests to join a cluster to the client port of a broker. */
class JoinClientTest {
    private static final JoinRequest REQUEST = new JoinRequest(
            new Uuid(1, 2), true, new AdmitBroker(3, new Uuid(4, 5), "host:9092", "rack", new FeatureLevelRange(1, 2)));
    private static final long METADATA_VERSION = 9;
    private static final Admitted ADMITTED = new Admitted(new Uuid(6, 7), 8);

    private final PeerConnectionRouter router = new PeerConnectionRouter(Socket::new, null);
    private final Deque<JoinResponse> responses = new ArrayDeque<>();
    private final List<JoinRequest> received = new ArrayList<>();
    private final NetworkServer server =
            new NetworkServer(NetworkConfig.DEFAULTS, router, new BlockingPool("request", BlockingPool.MANY_TASKS));
    private String address = "";

    @BeforeEach
    void listen() throws IOException {
        address = "127.0.0.1:"
                + server.listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null)
                        .getPort();
        router.onJoinRequest(request -> {
            received.add(request);
            return responses.remove();
        });
    }

    @AfterEach
    void close() {
        server.close();
    }

    private JoinClient client() {
        return new JoinClient(Socket::new, List.of(address), REQUEST, METADATA_VERSION);
    }

    @Test
    void repeatsRequestUntilAdmitted() throws IOException {
        responses.addAll(List.of(new Retry("busy"), new WithoutCluster(), ADMITTED));
        assertThat(client().awaitAdmission()).isEqualTo(ADMITTED);
        assertThat(received).containsExactly(REQUEST, REQUEST, REQUEST);
    }

    @Test
    void returnsNothingWhenNoOtherBrokerHasCluster() throws IOException {
        responses.addAll(List.of(new Retry("busy"), new WithoutCluster()));
        assertThat(client().awaitAdmissionOrNoCluster()).isEmpty();
    }

    @Test
    void ignoresRemovalReportedByBrokerWithOlderMetadata() throws IOException {
        responses.addAll(List.of(new Removed(METADATA_VERSION - 1), ADMITTED));
        assertThat(client().awaitAdmission()).isEqualTo(ADMITTED);
    }

    @Test
    void failsWithReasonIfRefusedOrRemoved() {
        responses.addAll(List.of(new Refused("It is too old"), new Removed(METADATA_VERSION)));
        assertThatThrownBy(() -> client().awaitAdmission())
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(address, "It is too old");
        assertThatThrownBy(() -> client().awaitAdmission()).isInstanceOf(BrokerRemovedException.class);
    }
}
