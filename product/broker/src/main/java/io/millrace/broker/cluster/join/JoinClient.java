package io.millrace.broker.cluster.join;

import io.millrace.broker.cluster.join.JoinResponse.Admitted;
import io.millrace.broker.cluster.join.JoinResponse.Refused;
import io.millrace.broker.cluster.join.JoinResponse.Removed;
import io.millrace.broker.cluster.join.JoinResponse.Retry;
import io.millrace.broker.cluster.join.JoinResponse.WithoutCluster;
import io.millrace.system.HostAddresses;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a {@link JoinRequest} to one broker after another until one admits this broker. Owned by one thread, which
 * blocks.
 */
public final class JoinClient {
    private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);
    private static final int CONNECT_MS_MAX = 3_000;
    /** Long, because a single broker turns its metadata log into a quorum before it responds to the first request. */
    private static final int RESPONSE_MS_MAX = 60_000;

    private static final long RETRY_MS = 300;

    private final Supplier<Socket> sockets;
    private final List<String> addresses;
    private final JoinRequest request;
    private final long metadataVersion;
    /** The last problem reported for each address. */
    private final Map<String, String> problems = new HashMap<>();

    /**
     * @param addresses HOST:PORT of the brokers to ask
     * @param metadataVersion version of this broker's cluster metadata; 0 if it has none
     */
    public JoinClient(Supplier<Socket> sockets, List<String> addresses, JoinRequest request, long metadataVersion) {
        this.sockets = sockets;
        this.addresses = addresses;
        this.request = request;
        this.metadataVersion = metadataVersion;
    }

    /**
     * Repeats the request until a broker admits this one, without a time limit.
     *
     * @throws IOException if the cluster refuses this broker
     */
    public Admitted awaitAdmission() throws IOException {
        return awaitAdmission(false).orElseThrow();
    }

    /**
     * As {@link #awaitAdmission()}, but returns an empty result once no broker has a cluster: this one can found it.
     */
    public Optional<Admitted> awaitAdmissionOrNoCluster() throws IOException {
        return awaitAdmission(true);
    }

    /** Asks each broker once whether this one has been removed from the cluster. */
    public boolean isRemoved() {
        return addresses.stream().map(this::send).anyMatch(this::provesRemoval);
    }

    private boolean provesRemoval(JoinResponse response) {
        return response instanceof Removed removed && removed.version() >= metadataVersion;
    }

    private Optional<Admitted> awaitAdmission(boolean mayFoundCluster) throws IOException {
        if (addresses.isEmpty() && !mayFoundCluster) {
            throw new IOException("There is no other broker to ask for admission to the cluster");
        }
        while (true) {
            int withoutCluster = 0;
            for (String address : addresses) {
                JoinResponse response = send(address);
                if (response instanceof Admitted admitted) {
                    return Optional.of(admitted);
                }
                if (response instanceof WithoutCluster) {
                    withoutCluster++;
                }
                logOnce(address, problem(address, response));
            }
            if (mayFoundCluster && withoutCluster == addresses.size()) {
                return Optional.empty();
            }
            StartupWait.sleep(RETRY_MS);
        }
    }

    /** Why a response does not admit this broker yet. Throws if it never will. */
    private String problem(String address, JoinResponse response) throws IOException {
        return switch (response) {
            case Refused refused ->
                throw new IOException("The cluster at " + address + " refuses this broker: " + refused.reason());
            case Removed _ when provesRemoval(response) -> throw new BrokerRemovedException();
            case Removed _ -> "its cluster metadata is older than that of this broker";
            case Retry retry -> retry.reason();
            case WithoutCluster _ -> "it is looking for a cluster itself";
            case Admitted _ -> throw new IllegalArgumentException("Not a problem: " + response);
        };
    }

    /** Tries to connect to an address. Returns the reason if that fails. */
    public static Optional<String> connectFailure(String address) {
        try (Socket socket = new Socket()) {
            socket.connect(HostAddresses.OF_PROCESS.resolve(address), CONNECT_MS_MAX);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private JoinResponse send(String address) {
        try (Socket socket = sockets.get()) {
            socket.connect(HostAddresses.OF_PROCESS.resolve(address), CONNECT_MS_MAX);
            socket.setSoTimeout(RESPONSE_MS_MAX);
            request.write(new DataOutputStream(new BufferedOutputStream(socket.getOutputStream())));
            return JoinResponse.read(new DataInputStream(socket.getInputStream()));
        } catch (EOFException e) {
            return new Retry(
                    "it closed the connection. Do both brokers use TLS (--listen SSL://...), or neither? If neither and"
                            + " the cluster has ACLs, start this broker with --join-key-file and a copy of that one's"
                            + " meta/broker.key");
        } catch (IOException e) {
            return new Retry(String.valueOf(e.getMessage()));
        }
    }

    private void logOnce(String address, String problem) {
        if (!problem.equals(problems.put(address, problem))) {
            LOG.info("Waiting for {} to admit this broker: {}", address, problem);
        }
    }
}
