package io.millrace.connect.guard;

import io.millrace.protocol.connector.SecretText;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.config.types.Password;

/**
 * Hides the secrets of one connector in configurations and messages. Pure.
 *
 * @param declared the keys that its plug-in declares as passwords
 * @param values gives the texts that no message may contain
 */
public record SecretMask(Set<String> declared, Supplier<Set<String>> values) {
    public static final String HIDDEN = Password.HIDDEN;

    /** A shorter value would hide parts of ordinary words. */
    private static final int SCRUBBED_CHARS_MIN = 4;

    private static boolean isSecret(String key, Set<String> declared) {
        return declared.contains(key) || SecretText.isSecretKey(key);
    }

    /** Finds the secrets in a configuration whose references are resolved. */
    static Set<String> valuesIn(Map<String, String> config, Set<String> declared) {
        Set<String> found = new HashSet<>();
        config.forEach((key, value) -> {
            if (isSecret(key, declared)) {
                found.add(value);
            }
            found.addAll(SecretText.embeddedIn(key, value));
        });
        found.removeIf(value -> value.length() < SCRUBBED_CHARS_MIN);
        return found;
    }

    /** A reference such as <code>${env:NAME}</code> is no secret, and stays. */
    public String hide(String key, String value) {
        return SecretText.hide(key, value, declared.contains(key));
    }

    /** Whether a text that a user writes back stands for the stored value. */
    boolean standsFor(String key, String written, String stored) {
        return hide(key, stored).equals(written) || (written.equals(HIDDEN) && isSecret(key, declared));
    }

    /** A connector can copy a secret to another key in the configuration of its tasks. */
    String hideInTask(String key, String value) {
        return hideValues(hide(key, value));
    }

    /** Hides the secrets in a message or a stack trace. */
    public String scrub(String text) {
        return SecretText.hideInMessage(hideValues(text));
    }

    private String hideValues(String text) {
        if (text.isEmpty()) {
            return text;
        }
        String scrubbed = text;
        for (String value : values.get().stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList()) {
            scrubbed = scrubbed.replace(value, HIDDEN);
        }
        return scrubbed;
    }
}
