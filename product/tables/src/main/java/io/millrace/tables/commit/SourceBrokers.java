package io.millrace.tables.commit;

import com.google.common.base.Splitter;
import io.millrace.tables.TableKeys;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.iceberg.TableMetadata;

/**
 * The brokers from which a table gets its records. A cluster on copied data directories has the id and the catalogue of its original, so only
 * the places of its brokers tell it apart.
 *
 * @param places a hash of the machine and the data directory, by the id of the broker
 */
public record SourceBrokers(Map<String, String> places) {
    public static SourceBrokers of(TableMetadata table) {
        return new SourceBrokers(Splitter.on(',')
                .omitEmptyStrings()
                .withKeyValueSeparator('=')
                .split(table.property(TableKeys.BROKERS, "")));
    }

    /** One broker at a known place is enough, so brokers can be replaced one at a time. */
    public boolean areAllReplacedBy(SourceBrokers present) {
        return !places.isEmpty() && Collections.disjoint(places.entrySet(), present.places.entrySet());
    }

    /** Keeps the places of brokers that have not answered, unless they belong to another cluster. */
    public SourceBrokers followedBy(SourceBrokers present) {
        Map<String, String> all = new HashMap<>(areAllReplacedBy(present) ? Map.of() : places);
        all.putAll(present.places);
        return new SourceBrokers(all);
    }

    /** Returns the value of {@link TableKeys#BROKERS}. */
    public String text() {
        return places.entrySet().stream()
                .map(place -> place.getKey() + '=' + place.getValue())
                .sorted()
                .collect(Collectors.joining(","));
    }
}
