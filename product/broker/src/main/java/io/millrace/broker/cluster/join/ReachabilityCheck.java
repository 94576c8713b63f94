package io.millrace.broker.cluster.join;

import io.millrace.system.HostAddresses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/** Checks whether other brokers can connect to the address that this one gives them. */
public final class ReachabilityCheck {
    private ReachabilityCheck() {}

    /**
     * Rejects a loopback address, which has another meaning on every machine, unless all brokers run on this machine.
     *
     * @param address HOST:PORT of this broker, as it tells the others
     * @param others HOST:PORT of other brokers
     * @throws IOException with a command that starts this broker with a reachable address
     */
    public static void requireReachable(String address, Collection<String> others, Path dataDirectory)
            throws IOException {
        if (!isLoopback(String.valueOf(Utils.getHost(address)))) {
            return;
        }
        Optional<String> remote = others.stream()
                .filter(other -> !isOnThisMachine(HostAddresses.OF_PROCESS.resolve(other)))
                .findFirst();
        if (remote.isPresent()) {
            throw new IOException("Other brokers cannot connect to this one: it listens at " + address
                    + ", which only this machine can reach, and the broker at " + remote.get()
                    + " runs on another machine. Start it with a reachable address, for example: "
                    + command(
                            dataDirectory,
                            remote.get(),
                            HostAddresses.OF_PROCESS.resolve(address).getPort())
                    + ". If the others use TLS, keep your options instead, and change only the host in --listen");
        }
    }

    /** Does not resolve host names: what they mean on this machine does not matter to the others. */
    private static boolean isLoopback(String host) {
        try {
            return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException notAnAddress) {
            return false;
        }
    }

    private static String command(Path dataDirectory, String other, int port) {
        return "millrace start --data " + dataDirectory + " --join " + other + " --listen "
                + Utils.formatAddress(localHostTowards(HostAddresses.OF_PROCESS.resolve(other)), port) + " --insecure";
    }

    /** This machine's address on the route to another one. Sends nothing. */
    private static String localHostTowards(InetSocketAddress other) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(other);
            return socket.getLocalAddress().getHostAddress();
        } catch (IOException | RuntimeException e) {
            return "HOST";
        }
    }

    /** True for an address that does not resolve: connecting to it will fail with a better message. */
    private static boolean isOnThisMachine(InetSocketAddress other) {
        if (other.isUnresolved()) {
            return true;
        }
        InetAddress address = other.getAddress();
        try {
            return address.isLoopbackAddress()
                    || address.isAnyLocalAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return true;
        }
    }
}
