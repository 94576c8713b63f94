package io.millrace.protocol;

import java.net.InetAddress;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;

/**
 * A user in whose name one broker sends a request to another, which applies that user's ACLs, quotas and audit. It travels as a tagged field
 * (KIP-482) of the request header, so the request needs a flexible version. The tag lies in a range that Kafka does not use. Brokers that do
 * not know it serve the request with the rights of the sending broker, which therefore checks the permissions as well.
 *
 * @param clientId has no space
 */
public record ForwardedUser(KafkaPrincipal principal, InetAddress address, String clientId) {
    private static final int TAG = 10_002;

    /** Leaves out the scope of an IPv6 address, which names an interface of this machine. */
    RawTaggedField field() {
        String host = address.getHostAddress().split("%", 2)[0];
        return new RawTaggedField(
                TAG,
                Utils.utf8(host + ' ' + clientId + ' ' + principal.getPrincipalType() + ' ' + principal.getName()));
    }

    /** Tells whether a tagged field of a header names a user. Any client can send the tag, so its size is limited. */
    static boolean isField(int tag, int bytes) {
        return tag == TAG && bytes <= Short.MAX_VALUE;
    }

    /** @param text {@link RequestHeader#forwardedUser} of a broker that has authenticated */
    public static ForwardedUser parse(String text) {
        String[] parts = text.split(" ", 4);
        return new ForwardedUser(new KafkaPrincipal(parts[2], parts[3]), InetAddress.ofLiteral(parts[0]), parts[1]);
    }
}
