package io.millrace.metadata.config.keys;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses max.connections.per.ip.overrides: connection limits for single addresses, as {@code HOST:COUNT,...}. Pure. */
public final class ConnectionOverrides {
    private ConnectionOverrides() {}

    /** Limits by host name or address. An IPv6 address may be in brackets. */
    public static Map<String, Integer> parse(String text) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        for (String entry : List.of(text.split(",", -1))) {
            int colon = entry.lastIndexOf(':');
            if (colon > 0) {
                String host = entry.substring(0, colon).strip().replaceAll("^\\[|]$", "");
                limits.put(host, Integer.parseInt(entry.substring(colon + 1).strip()));
            }
        }
        return limits;
    }
}
