package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.KafkaBrokerKeys;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Suggests a known name for a misspelled one. */
public final class SimilarKeys {
    private SimilarKeys() {}

    /** Returns ". Did you mean X?", or an empty string. For the name of a topic key, X is the broker key with its default. */
    static String hint(String name) {
        Stream<String> known = Stream.concat(
                BrokerConfigs.catalogue().keys().stream().map(ConfigKey::name), KafkaBrokerKeys.names().stream());
        return TopicConfigs.catalogue()
                .find(name)
                .flatMap(key -> key.brokerKeys().stream().findFirst())
                .map(ConfigKey.Synonym::name)
                .or(() -> nearest(name, known))
                .map(key -> ". Did you mean " + key + "?")
                .orElse("");
    }

    /** The known name with the smallest edit distance; empty if all are too different. */
    public static Optional<String> nearest(String name, Stream<String> known) {
        int maxDistance = Math.max(2, name.length() / 4);
        return known.min(Comparator.comparingInt((String key) -> distance(name, key))
                        .thenComparing(Comparator.naturalOrder()))
                .filter(key -> distance(name, key) <= maxDistance);
    }

    /** Levenshtein distance: the number of characters to insert, remove or replace. */
    private static int distance(String from, String to) {
        int[] row = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }
}
