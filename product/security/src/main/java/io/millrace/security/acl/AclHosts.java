package io.millrace.security.acl;

import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the host of an ACL: an asterisk, an IP address, or a range such as {@code 10.0.0.0/8}. It looks up no name. Pure. */
final class AclHosts {
    private static final String ANY = "*";

    private AclHosts() {}

    /** Returns a test for the addresses of clients, as {@link InetAddress#getHostAddress} writes them. */
    static Predicate<String> matcher(String host) {
        if (host.equals(ANY)) {
            return _ -> true;
        }
        Optional<Range> range = Range.parse(host);
        // Only the text tells the zones of a link-local address apart.
        return range.isEmpty() || host.contains("%") ? host::equals : range.get()::contains;
    }

    /** Explains why a host matches no client; empty for an ordinary one. */
    static Optional<String> warning(String host) {
        return host.equals(ANY) || Range.parse(host).isPresent()
                ? Optional.empty()
                : Optional.of("The host '" + host + "' matches no client. Write an IP address, or a range such as"
                        + " 10.0.0.0/8.");
    }

    /** @param freeBits the number of last bits in which an address may differ from the first */
    private record Range(InetAddress first, int freeBits) {
        static Optional<Range> parse(String text) {
            String[] parts = text.split("/", 2);
            return address(parts[0]).flatMap(first -> {
                if (parts.length == 1) {
                    return Optional.of(new Range(first, 0));
                }
                int free = parts[1].matches("\\d{1,3}") ? bits(first) - Integer.parseInt(parts[1]) : -1;
                return free < 0 ? Optional.empty() : Optional.of(new Range(first, free));
            });
        }

        boolean contains(String client) {
            return address(client)
                    .filter(address ->
                            bits(address) == bits(first) && network(address).equals(network(first)))
                    .isPresent();
        }

        private BigInteger network(InetAddress address) {
            return InetAddresses.toBigInteger(address).shiftRight(freeBits);
        }

        private static int bits(InetAddress address) {
            return address.getAddress().length * Byte.SIZE;
        }

        private static Optional<InetAddress> address(String text) {
            String withoutZone = text.contains(":") ? text.split("%", 2)[0] : text;
            return Optional.of(withoutZone).filter(InetAddresses::isInetAddress).map(InetAddresses::forString);
        }
    }
}
