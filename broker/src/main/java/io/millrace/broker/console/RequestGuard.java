package io.millrace.broker.console;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests that a page of another site makes the user's browser send.
 *
 * <ul>
 *   <li>The Host header must be an IP address, {@code localhost} or the configured name. Another site's name could point
 *       to this address (DNS rebinding).
 *   <li>The Origin header, if there is one, must be this server.
 *   <li>Changes need the content type {@code application/json}, which browsers do not send to other sites without asking
 *       them first.
 * </ul>
 *
 * @param hostName the name in {@code console.listen}
 * @param tls whether the console uses HTTPS. Then every name is allowed, because the browser checks it against the certificate
 */
record RequestGuard(String hostName, boolean tls) {
    private static final Pattern IP_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+]");
    private static final Pattern PORT = Pattern.compile(":\\d+$");

    /** The headers of a request that matter here; null if missing. */
    record Sender(
            @Nullable String host,
            @Nullable String origin,
            @Nullable String fetchSite,
            @Nullable String contentType) {}

    /**
     * Returns why a request is rejected; empty if it is allowed.
     *
     * @param data whether it reads or changes data. The pages themselves may be linked from other sites
     */
    Optional<String> rejection(Sender sender, boolean data, boolean change) {
        String host = sender.host();
        if (host == null || !isOwnName(PORT.matcher(host).replaceFirst(""))) {
            return Optional.of(
                    "The console is only served under its IP address, localhost or the host in console.listen,"
                            + " not as " + host);
        }
        if (sender.origin() != null && !sender.origin().equalsIgnoreCase((tls ? "https://" : "http://") + host)) {
            return Optional.of("Requests from pages of " + sender.origin() + " are not allowed");
        }
        String site = sender.fetchSite();
        if (data && site != null && !site.equals("same-origin") && !site.equals("none")) {
            return Optional.of("Requests from other sites are not allowed");
        }
        String type = sender.contentType();
        if (change && (type == null || !type.split(";", 2)[0].trim().equalsIgnoreCase("application/json"))) {
            return Optional.of("Changes need the header Content-Type: application/json");
        }
        return Optional.empty();
    }

    private boolean isOwnName(String name) {
        return tls
                || name.equalsIgnoreCase("localhost")
                || IP_ADDRESS.matcher(name).matches()
                || (!hostName.isEmpty() && name.equalsIgnoreCase(hostName));
    }
}
