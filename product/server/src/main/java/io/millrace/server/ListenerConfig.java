package io.millrace.server;

import static io.millrace.metadata.config.InvalidSettingsException.invalid;

import io.millrace.metadata.BrokerRegistration.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;

/**
 * The address of a listener, or one that is advertised for it: {@code NAME://HOST:PORT}, with an IPv6 address in
 * brackets.
 *
 * @param host empty for all addresses of the machine
 * @param port 0 for any free port
 */
record ListenerConfig(String name, String host, int port, SecurityProtocol protocol) {
    private static final Pattern FORMAT =
            Pattern.compile("([A-Za-z0-9_.-]+)://(?:\\[([^\\]]*)\\]|([^:\\[\\]/]*)):(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    ListenerConfig(String name, String host, int port) {
        this(name, host, port, SecurityProtocol.PLAINTEXT);
    }

    /** @throws InvalidConfigurationException if the text has another format */
    static ListenerConfig parse(String key, String text) {
        Matcher matcher = FORMAT.matcher(text.trim());
        if (!matcher.matches() || Integer.parseInt(matcher.group(4)) > PORT_MAX) {
            throw invalid(key, text, "must be NAME://HOST:PORT with a port from 0 to " + PORT_MAX);
        }
        String host = matcher.group(2) == null ? matcher.group(3) : matcher.group(2);
        return new ListenerConfig(matcher.group(1), host, Integer.parseInt(matcher.group(4)));
    }

    ListenerConfig withProtocol(SecurityProtocol newProtocol) {
        return new ListenerConfig(name, host, port, newProtocol);
    }

    boolean isSasl() {
        return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
    }

    boolean isTls() {
        return Endpoint.isTls(protocol);
    }

    /** Whether it listens on all addresses of the machine. */
    boolean isWildcard() {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }

    /** Whether only this machine can reach it. */
    boolean isLoopback() throws UnknownHostException {
        return !isWildcard() && InetAddress.getByName(host).isLoopbackAddress();
    }

    InetSocketAddress address() throws UnknownHostException {
        return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(InetAddress.getByName(host), port);
    }

    String hostAndPort() {
        return Utils.formatAddress(host, port);
    }

    @Override
    public String toString() {
        return name + "://" + hostAndPort();
    }
}
