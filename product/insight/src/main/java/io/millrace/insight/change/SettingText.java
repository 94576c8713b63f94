package io.millrace.insight.change;

import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.system.Quantities;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** Converts the values of topic and group settings between the spellings of people and the one in which they are compared. */
public final class SettingText {
    private static final List<String> TIME_UNITS = List.of("1d", "1h", "1m", "1s");

    private SettingText() {}

    public static Optional<ConfigKey> key(String name) {
        return TopicConfigs.find(name).or(() -> GroupConfigs.catalogue().find(name));
    }

    /** Reassignments set and remove these keys while they run. */
    public static boolean isTransient(String name) {
        return name.endsWith(".replication.throttled.replicas");
    }

    public static boolean isTime(String name) {
        return name.endsWith(".ms");
    }

    /** Returns a value of the cluster in the spelling that is compared. One that Millrace does not understand stays as it is. */
    public static String canonical(String name, String value) {
        try {
            return parse(name, value);
        } catch (IllegalArgumentException ofAnotherProduct) {
            return value;
        }
    }

    /**
     * Checks only the type. The cluster checks the range, which differs between products and versions.
     *
     * @throws IllegalArgumentException with a description of the valid values
     */
    public static String parse(String name, String text) {
        ConfigDef.Type type = key(name).map(ConfigKey::type).orElse(ConfigDef.Type.STRING);
        String value = text.strip();
        boolean isSize = name.endsWith(".bytes");
        Optional<Long> quantity = isTime(name) ? Quantities.millis(value) : Optional.empty();
        if (isSize) {
            quantity = Quantities.bytes(value);
        }
        try {
            Object parsed =
                    ConfigDef.parseType(name, quantity.map(String::valueOf).orElse(value), type);
            return parsed instanceof List<?> list
                    ? list.stream().map(String::valueOf).distinct().sorted().collect(Collectors.joining(","))
                    : String.valueOf(parsed);
        } catch (ConfigException e) {
            String limit = type == ConfigDef.Type.INT ? ", below 2^31" : "";
            String valid = switch (type) {
                case BOOLEAN -> "true or false";
                case DOUBLE -> "a number such as 0.5";
                default -> isSize ? "bytes, or a size such as 500K, 10M, 50GB or 1T" + limit : "a whole number" + limit;
            };
            throw new IllegalArgumentException(
                    isTime(name) ? "milliseconds, or a time such as 30s, 15m, 2h or 7d" + limit : valid, e);
        }
    }

    /** Writes a time in the largest unit that divides it. Other values stay as they are. */
    public static String readable(String name, String value) {
        if (!isTime(name) || !value.matches("[1-9]\\d{0,17}")) {
            return value;
        }
        long ms = Long.parseLong(value);
        for (String unit : TIME_UNITS) {
            long unitMs = Quantities.millis(unit).orElseThrow();
            if (ms % unitMs == 0) {
                return ms / unitMs + unit.substring(1);
            }
        }
        return ms + "ms";
    }

    public static String number(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}
