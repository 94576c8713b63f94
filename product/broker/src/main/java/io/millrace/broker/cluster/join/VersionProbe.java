package io.millrace.broker.cluster.join;

import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.protocol.RequestFrame;
import io.millrace.system.HostAddresses;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether a broker of release 1.2 or older runs at an address. It uses only requests that every release answers without a change. */
public final class VersionProbe {
    private static final Logger LOG = LoggerFactory.getLogger(VersionProbe.class);
    private static final int CONNECT_MS_MAX = 3_000;
    private static final int RESPONSE_MS_MAX = 10_000;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final short API_VERSIONS_VERSION = 3;
    private static final short METADATA_VERSION = 12;
    private static final String NAME = "millrace";
    private static final String FEATURE = "millrace.version";

    private final Supplier<Socket> sockets;

    /**
     * A running broker of release 1.2 or older.
     *
     * @param cluster empty if it does not serve clients, as while it starts or has no controller
     */
    public record OlderBroker(String address, Optional<ServedCluster> cluster) {}

    /** The id and the feature level of the cluster that a broker serves. */
    public record ServedCluster(String id, int featureLevel) {}

    public VersionProbe(Supplier<Socket> sockets) {
        this.sockets = sockets;
    }

    /** Empty if no broker answers, or a later release does. Blocks. */
    public Optional<OlderBroker> olderBrokerAt(String address) {
        return isOlder(address) ? Optional.of(new OlderBroker(address, servedCluster(address))) : Optional.empty();
    }

    /** Reports the address of a member of a cluster that does not exist, which every broker declines. */
    private boolean isOlder(String address) {
        var nobody = new AdmitBroker(AdmitBroker.ANY_ID, Uuid.randomUuid(), address, null, FeatureLevelRange.KNOWN);
        try (Socket socket = sockets.get()) {
            connect(socket, address);
            new JoinRequest(Uuid.randomUuid(), false, nobody)
                    .write(new DataOutputStream(new BufferedOutputStream(socket.getOutputStream())));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            var _ = JoinResponse.read(in);
            return in.read() < 0;
        } catch (IOException e) {
            LOG.debug("No broker answers at {}", address, e);
            return false;
        }
    }

    private Optional<ServedCluster> servedCluster(String address) {
        var versions = new ApiVersionsResponseData();
        var metadata = new MetadataResponseData();
        try (Socket socket = sockets.get()) {
            connect(socket, address);
            var software =
                    new ApiVersionsRequestData().setClientSoftwareName(NAME).setClientSoftwareVersion("2");
            exchange(socket, ApiKeys.API_VERSIONS, API_VERSIONS_VERSION, software, versions);
            exchange(
                    socket,
                    ApiKeys.METADATA,
                    METADATA_VERSION,
                    new MetadataRequestData().setTopics(List.of()),
                    metadata);
        } catch (IOException e) {
            LOG.debug("{} does not describe its cluster", address, e);
            return Optional.empty();
        }
        return Optional.ofNullable(versions.finalizedFeatures().find(FEATURE))
                .map(feature -> new ServedCluster(metadata.clusterId(), feature.maxVersionLevel()));
    }

    private static void connect(Socket socket, String address) throws IOException {
        socket.connect(HostAddresses.OF_PROCESS.resolve(address), CONNECT_MS_MAX);
        socket.setSoTimeout(RESPONSE_MS_MAX);
    }

    private static void exchange(Socket socket, ApiKeys key, short version, ApiMessage request, ApiMessage response)
            throws IOException {
        socket.getOutputStream()
                .write(RequestFrame.encode(key, version, 0, NAME, null, request).array());
        socket.getOutputStream().flush();
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int size = in.readInt();
        if (size < 0 || size > RESPONSE_BYTES_MAX) {
            throw new IOException("Invalid size of a response: " + size);
        }
        byte[] frame = new byte[size];
        in.readFully(frame);
        var _ = RequestFrame.decode(key, version, ByteBuffer.wrap(frame), response);
    }
}
