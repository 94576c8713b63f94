package io.millrace.protocol;

import java.net.InetAddress;
import java.util.List;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;

/**
 * A user in whose name one broker sends a request to another, which applies that user's ACLs, quotas and audit. It travels as a tagged field
 * (KIP-482) of the request header, so the request needs a flexible version. The tag lies in a range that Kafka does not use. The claims of a
 * {@link TokenPrincipal} have a second field.
 *
 * @param clientId has no space
 */
public record ForwardedUser(KafkaPrincipal principal, InetAddress address, String clientId) {
    private static final int TAG = 10_002;
    private static final int CLAIMS_TAG = 10_003;

    List<RawTaggedField> fields() {
        var user = new RawTaggedField(TAG, Utils.utf8(text()));
        String claims = claims();
        return claims.isEmpty() ? List.of(user) : List.of(user, new RawTaggedField(CLAIMS_TAG, Utils.utf8(claims)));
    }

    /** Leaves out the scope of an IPv6 address, which names an interface of this machine. */
    public String text() {
        String host = address.getHostAddress().split("%", 2)[0];
        return host + ' ' + clientId + ' ' + principal.getPrincipalType() + ' ' + principal.getName();
    }

    /** Empty if no token has said more than the name of the user. */
    public String claims() {
        return principal instanceof TokenPrincipal token ? token.claims() : "";
    }

    /** Tells whether a tagged field of a header names a user. Any client can send the tag, so its size is limited. */
    static boolean isField(int tag, int bytes) {
        return tag == TAG && bytes <= Short.MAX_VALUE;
    }

    static boolean isClaimsField(int tag, int bytes) {
        return tag == CLAIMS_TAG && bytes <= Short.MAX_VALUE;
    }

    /** Reads {@link #text} and {@link #claims}. They must come from a broker that has authenticated. */
    public static ForwardedUser parse(String text, String claims) {
        String[] parts = text.split(" ", 4);
        KafkaPrincipal principal =
                claims.isEmpty() ? new KafkaPrincipal(parts[2], parts[3]) : TokenPrincipal.withClaims(parts[3], claims);
        return new ForwardedUser(principal, InetAddress.ofLiteral(parts[0]), parts[1]);
    }
}
