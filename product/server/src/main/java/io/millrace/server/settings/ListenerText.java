package io.millrace.server.settings;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Reads parts of the settings of listeners without validating them. */
public final class ListenerText {
    private ListenerText() {}

    /** Returns the items of a list with commas. */
    public static List<String> items(String list) {
        return Arrays.stream(list.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** @param listener NAME://HOST:PORT */
    public static String name(String listener) {
        return listener.replaceFirst("://.*", "");
    }

    /**
     * Returns the name of a listener's security protocol, in capitals. A listener that the map lacks is named after its protocol.
     *
     * @param protocolMap the value of {@code listener.security.protocol.map}
     */
    public static String protocol(String name, String protocolMap) {
        return items(protocolMap).reversed().stream()
                .filter(entry -> entry.startsWith(name + ':'))
                .map(entry -> entry.substring(name.length() + 1))
                .findFirst()
                .orElse(name)
                .toUpperCase(Locale.ROOT);
    }
}
