package io.millrace.cli;

import java.security.Security;

/**
 * Shortens the time for which the JVM remembers addresses of host names (30 seconds) and failed look-ups (10 seconds). A broker that
 * returns with a new address, as every restarted pod does, would be unreachable for that long.
 */
final class AddressCache {
    private static final String SECONDS = "1";
    private static final String TTL = "networkaddress.cache.ttl";
    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";

    /** The value in the JDK's file java.security. */
    private static final String DEFAULT_NEGATIVE_SECONDS = "10";

    private AddressCache() {}

    /** Must run before the first look-up. Leaves what the operator has set. */
    static void shorten() {
        if (Security.getProperty(TTL) == null) {
            Security.setProperty(TTL, System.getProperty("sun.net.inetaddr.ttl", SECONDS));
        }
        if (DEFAULT_NEGATIVE_SECONDS.equals(Security.getProperty(NEGATIVE_TTL))) {
            Security.setProperty(NEGATIVE_TTL, System.getProperty("sun.net.inetaddr.negative.ttl", SECONDS));
        }
    }
}
