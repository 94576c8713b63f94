package io.millrace.http;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.keys.BrokerConfigs;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * The address under which browsers reach the console through a reverse proxy ({@code console.public.url}).
 *
 * @param origin scheme, host and port, as browsers write them in the Origin header
 * @param path empty, or like {@code /ops/millrace}. It needs no escaping in URLs or HTML
 */
public record PublicUrl(String origin, String host, String path) {
    private static final Pattern FORM =
            Pattern.compile("(?<scheme>(?i:https?))://(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])"
                    + "(?::(?<port>[1-9]\\d{0,4}))?(?<path>(?:/[\\w~-][\\w.~-]*)*)/?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");
    private static final int PORT_MAX = 65_535;

    /** @throws InvalidConfigurationException without the value, which could contain a login */
    public static PublicUrl parse(String text) {
        Matcher url = FORM.matcher(text);
        if (!url.matches() || (url.group("port") != null && Integer.parseInt(url.group("port")) > PORT_MAX)) {
            throw invalid("it must be an http or https URL without login, query and fragment, such as"
                    + " https://ops.example.com/millrace. Its path may have letters, digits and - . _ ~");
        }
        String path = url.group("path");
        if ((path + '/').startsWith("/api/")) {
            throw invalid("its path must not begin with /api, which the console uses itself");
        }
        String scheme = url.group("scheme").toLowerCase(Locale.ROOT);
        String host = url.group("host").toLowerCase(Locale.ROOT);
        String port = url.group("port");
        boolean isDefaultPort = port == null || port.equals(scheme.equals("https") ? "443" : "80");
        return new PublicUrl(scheme + "://" + host + (isDefaultPort ? "" : ':' + port), host, path);
    }

    private static InvalidConfigurationException invalid(String problem) {
        return new InvalidSettingsException(
                "Invalid value for configuration " + BrokerConfigs.CONSOLE_PUBLIC_URL + ": " + problem,
                BrokerConfigs.CONSOLE_PUBLIC_URL);
    }

    /** Whether passwords would cross a network without TLS. */
    public boolean isUnencrypted() {
        return origin.startsWith("http:") && !LOOPBACK.matcher(host).matches();
    }

    /** The path of a request within the console. The proxy may have removed the public path already. */
    public String withinConsole(String requested) {
        if (requested.equals(path)) {
            return "/";
        }
        return requested.startsWith(path + '/') ? requested.substring(path.length()) : requested;
    }
}
