package io.millrace.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests that a page of another site makes the user's browser send.
 *
 * <ul>
 *   <li>The Host header must be an IP address, {@code localhost} or a configured name. Another site's name could point
 *       to this address (DNS rebinding).
 *   <li>The Origin header, if there is one, must be this server or its public URL.
 *   <li>Changes need the content type {@code application/json}, which browsers do not send to other sites without asking
 *       them first.
 * </ul>
 *
 * <p>Also rejects requests through a reverse proxy, unless {@link ProxySettings} allow them.
 *
 * @param hostName the name in {@code console.listen}, {@code http.listen} or {@code schema.registry.listen}
 * @param tls whether the console uses HTTPS. Then every name is allowed, because the browser checks it against the certificate
 */
public record RequestGuard(String hostName, boolean tls, ProxySettings proxy) {
    private static final Pattern LOCALHOST_OR_ADDRESS =
            Pattern.compile("(?:\\d{1,3}(?:\\.\\d{1,3}){3}|(?i:localhost)|\\[[0-9a-fA-F:.]+])(?::\\d+)?");
    private static final Pattern PORT = Pattern.compile(":\\d+$");

    private static final List<AsciiString> PROXY_HEADERS = Stream.of(
                    "Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP")
            .map(AsciiString::cached)
            .toList();

    /**
     * The headers of a request that matter here; null if missing.
     *
     * @param proxied whether the request shows that it has passed a proxy
     */
    public record Sender(
            @Nullable String host,
            @Nullable String origin,
            @Nullable String fetchSite,
            @Nullable String contentType,
            boolean proxied) {
        public static Sender of(HttpCall call) {
            return of(call.head().headers(), call.head().protocolVersion().text());
        }

        /** Browsers do not use HTTP/1.0. Many versions of nginx do by default, and add no header. */
        static Sender of(HttpHeaders headers, String protocol) {
            return new Sender(
                    headers.get("Host"),
                    headers.get("Origin"),
                    headers.get("Sec-Fetch-Site"),
                    headers.get("Content-Type"),
                    protocol.equals("HTTP/1.0") || isProxied(headers::contains));
        }
    }

    /** Whether a request has one of the headers that proxies add. */
    public static boolean isProxied(Predicate<CharSequence> hasHeader) {
        for (AsciiString name : PROXY_HEADERS) {
            if (hasHeader.test(name)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns why a request is rejected; empty if it is allowed.
     *
     * @param data whether it reads or changes data. The pages themselves may be linked from other sites
     */
    public Optional<String> rejection(Sender sender, boolean data, boolean change) {
        return rejectionOfSender(sender, data, false)
                .or(() -> change && !mediaType(sender.contentType()).equals("application/json")
                        ? Optional.of("Changes need the header Content-Type: application/json")
                        : Optional.empty());
    }

    /**
     * As {@link #rejection}, for an API that programs use, with any content type. With a login or {@code --insecure} they may use every
     * host name, such as that of a container. Browsers may not, and their changes always have an Origin header.
     *
     * @param userAgent null if the header is missing
     */
    public Optional<String> rejectionOfProgram(Sender sender, @Nullable String userAgent) {
        return rejectionOfSender(
                sender, true, proxy.allowed() && (userAgent == null || !userAgent.startsWith("Mozilla/")));
    }

    /** The content type in lower case, without parameters; empty if there is none. */
    public static String mediaType(@Nullable String type) {
        return type == null ? "" : type.split(";", 2)[0].trim().toLowerCase(Locale.ROOT);
    }

    private Optional<String> rejectionOfSender(Sender sender, boolean data, boolean anyHost) {
        if (sender.proxied() && !proxy.allowed()) {
            return Optional.of("Requests through a proxy are not allowed. " + ProxySettings.NEEDS_LOGIN);
        }
        String host = sender.host();
        if (host == null || !(anyHost || isOwnHost(host) || isPublicHost(host))) {
            return Optional.of("This port is only served under its IP address, localhost or the hosts in"
                    + " console.listen, console.public.url, http.listen and schema.registry.listen, not as " + host);
        }
        String origin = sender.origin();
        if (origin != null && !isOwnOrigin(origin, host, sender.proxied())) {
            return Optional.of("Requests from pages of " + origin + " are not allowed. Behind a reverse proxy, set"
                    + " console.public.url to the address of the console");
        }
        String site = sender.fetchSite();
        if (data && site != null && !site.equals("same-origin") && !site.equals("none")) {
            return Optional.of("Requests from other sites are not allowed");
        }
        return Optional.empty();
    }

    /** A proxy can leave the port out of the Host header, which then stands for another origin. */
    private boolean isOwnOrigin(String origin, String host, boolean proxied) {
        PublicUrl url = proxy.url();
        if (url != null && origin.equalsIgnoreCase(url.origin())) {
            return true;
        }
        return (url == null || !proxied)
                && isOwnHost(host)
                && origin.equalsIgnoreCase((tls ? "https://" : "http://") + host);
    }

    private boolean isPublicHost(String host) {
        PublicUrl url = proxy.url();
        return url != null && withoutPort(host).equalsIgnoreCase(url.host());
    }

    private static String withoutPort(String host) {
        return PORT.matcher(host).replaceFirst("");
    }

    /**
     * The address that ACLs and the audit log get. Users of a proxy on this machine must not count as local ones, and clients can forge
     * the headers that name their address. So they get the wildcard address.
     */
    public InetAddress clientAddress(Sender sender, InetAddress peer) {
        return peer.isLoopbackAddress() && (sender.proxied() || proxy.url() != null)
                ? InetAddress.ofLiteral("0.0.0.0")
                : peer;
    }

    private boolean isOwnHost(String host) {
        return tls
                || LOCALHOST_OR_ADDRESS.matcher(host).matches()
                || (!hostName.isEmpty() && withoutPort(host).equalsIgnoreCase(hostName));
    }
}
