package io.millrace.insight.change;

import java.util.LinkedHashMap;
import java.util.Map;

/** Lets the settings in options and forms have the units that a file of {@code apply} can have, such as retention.ms=7d. */
public final class SettingUnits {
    private SettingUnits() {}

    /**
     * Converts the times and sizes to plain numbers. Other settings stay as they are.
     *
     * @throws InvalidChangeException for an invalid time or size
     */
    public static Map<String, String> resolve(Map<String, String> settings) {
        Map<String, String> plain = new LinkedHashMap<>(settings);
        plain.replaceAll(SettingUnits::resolve);
        return plain;
    }

    private static String resolve(String key, String value) {
        if (!SettingText.isTime(key) && !key.endsWith(".bytes")) {
            return value;
        }
        try {
            return SettingText.parse(key, value);
        } catch (IllegalArgumentException e) {
            throw new InvalidChangeException(key + " takes " + e.getMessage() + ", not '" + value + "'.", e);
        }
    }
}
