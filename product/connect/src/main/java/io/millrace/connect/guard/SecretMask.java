package io.millrace.connect.guard;

import com.google.common.base.Splitter;
import io.millrace.api.connector.HarmlessSettings;
import io.millrace.api.connector.SecretText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;

/**
 * Hides the secrets of one connector in configurations and messages. Pure.
 *
 * @param values gives the texts that no message may contain
 */
public record SecretMask(Declared declared, Supplier<Set<String>> values) {
    public static final String HIDDEN = Password.HIDDEN;

    /** A shorter value would hide parts of ordinary words. */
    private static final int SCRUBBED_CHARS_MIN = 4;

    /** Most values that are hidden only because they are unknown are no secrets, and the short ones are common words. */
    private static final int SCRUBBED_UNKNOWN_CHARS_MIN = 8;

    /** One hidden part of a URL can cover several parameters, and a message can have a single value. */
    private static final Pattern NEXT_PARAMETER = Pattern.compile("[&;](?:[^=&;]*+=)?");

    /**
     * The keys whose kind is stated.
     *
     * @param passwords those that the plug-in declares so
     * @param harmless those that it declares as numbers or classes, and those of {@link HarmlessSettings#SHOWN_KEYS}
     */
    public record Declared(Set<String> passwords, Set<String> harmless) {
        Declared withShownKeys(Map<String, String> config) {
            Set<String> all = new HashSet<>(harmless);
            all.addAll(HarmlessSettings.shownKeys(config));
            return new Declared(passwords, all);
        }

        private boolean isSecret(String key) {
            return passwords.contains(key) || SecretText.isSecretKey(key);
        }

        /** The parts of a value that are not known to be harmless. */
        private List<SecretText.Span> unknownParts(String key, String value) {
            return harmless.contains(key) ? List.of() : HarmlessSettings.unknownParts(key, value);
        }
    }

    /** Finds the secrets in a configuration, including all that providers have put in the place of references. */
    static Set<String> valuesIn(Map<String, String> written, Map<String, String> resolved, Declared declared) {
        Set<String> found = new HashSet<>();
        resolved.forEach((key, value) -> {
            String original = written.getOrDefault(key, value);
            if (declared.isSecret(key)) {
                found.add(value);
            }
            found.addAll(SecretText.embeddedIn(key, value));
            found.addAll(provided(original, value));
            declared.unknownParts(key, original).stream()
                    .flatMap(part -> SecretText.REFERENCE.splitAsStream(part.in(original)))
                    .flatMap(part -> Stream.concat(Stream.of(part), NEXT_PARAMETER.splitAsStream(part)))
                    .filter(part -> part.length() >= SCRUBBED_UNKNOWN_CHARS_MIN)
                    .forEach(found::add);
        });
        // A log changes the line ends in a key, and a file's last one is often removed.
        List.copyOf(found).forEach(value -> {
            found.add(value.strip());
            value.lines()
                    .map(String::strip)
                    .filter(line -> line.length() >= SCRUBBED_UNKNOWN_CHARS_MIN)
                    .forEach(found::add);
        });
        found.removeIf(value -> value.length() < SCRUBBED_CHARS_MIN
                || SecretText.REFERENCE.matcher(value).matches());
        return found;
    }

    /** The texts that have replaced the references in a value. Asking a provider again could give other ones. */
    private static List<String> provided(String written, String resolved) {
        if (written.equals(resolved)) {
            return List.of();
        }
        List<String> literals = Splitter.on(SecretText.REFERENCE).splitToList(written);
        List<String> parts = new ArrayList<>();
        int start = literals.getFirst().length();
        for (int i = 1; i < literals.size(); i++) {
            String next = literals.get(i);
            int end = i == literals.size() - 1 ? resolved.length() - next.length() : resolved.indexOf(next, start);
            if (end < start) {
                return List.of(resolved);
            }
            parts.add(resolved.substring(start, end));
            start = end + next.length();
        }
        return parts;
    }

    /** Shows only what is known to be harmless. A reference such as <code>${env:NAME}</code> is no secret, and stays. */
    public String hide(String key, String value) {
        String shown = hideRecognized(key, value);
        return SecretText.replace(shown, declared.unknownParts(key, shown));
    }

    private String hideRecognized(String key, String value) {
        return SecretText.hide(key, value, declared.passwords().contains(key));
    }

    /** Whether a text that a user writes back stands for the stored value. */
    boolean standsFor(String key, String written, String stored) {
        return hide(key, stored).equals(written)
                || hideRecognized(key, stored).equals(written)
                || (written.equals(HIDDEN) && declared.isSecret(key));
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
        return text.isEmpty() ? text : hideAll(text, values.get());
    }

    static String hideAll(String text, Set<String> secrets) {
        String scrubbed = text;
        for (String value : secrets.stream()
                .filter(text::contains)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList()) {
            scrubbed = scrubbed.replace(value, HIDDEN);
        }
        return scrubbed;
    }
}
