package io.millrace.server;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the name or address at which other machines reach this one. */
final class LocalAddress {
    private static final Logger LOG = LoggerFactory.getLogger(LocalAddress.class);

    private LocalAddress() {}

    /** Looks up the host name of this machine. */
    interface HostNameLookup {
        String lookUp() throws UnknownHostException;
    }

    private static String lookUpHostName() throws UnknownHostException {
        return InetAddress.getLocalHost().getCanonicalHostName();
    }

    /** The host name of this machine; empty if it does not resolve. */
    static Optional<String> hostName() {
        try {
            return Optional.of(lookUpHostName());
        } catch (UnknownHostException e) {
            LOG.debug("The host name of this machine does not resolve", e);
            return Optional.empty();
        }
    }

    /**
     * The host that a listener on all addresses advertises: the host name of this machine, or one of its addresses if
     * that does not resolve.
     *
     * @throws IOException if there is neither
     */
    static String advertised(String listener) throws IOException {
        return advertised(listener, LocalAddress::lookUpHostName, addresses());
    }

    static String advertised(String listener, HostNameLookup hostName, List<InetAddress> addresses) throws IOException {
        try {
            return hostName.lookUp();
        } catch (UnknownHostException e) {
            String advice =
                    "set advertised.listeners=" + listener + "://HOST:PORT to an address that clients can connect to";
            String address = addresses.stream()
                    .filter(candidate -> !candidate.isLoopbackAddress() && !candidate.isLinkLocalAddress())
                    .min(Comparator.comparing(candidate -> !(candidate instanceof Inet4Address)))
                    .map(InetAddress::getHostAddress)
                    .orElseThrow(() -> new IOException(
                            "Listener " + listener
                                    + " listens on all addresses, and this machine has no address to advertise:"
                                    + " its host name does not resolve. To start, " + advice,
                            e));
            LOG.warn(
                    "The machine's host name does not resolve, so listener {} advertises {}. If clients cannot connect"
                            + " there, {}",
                    listener,
                    address,
                    advice);
            return address;
        }
    }

    /** Addresses of all network interfaces that are up. */
    static List<InetAddress> addresses() throws IOException {
        return Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
                .flatMap(NetworkInterface::inetAddresses)
                .toList();
    }
}
