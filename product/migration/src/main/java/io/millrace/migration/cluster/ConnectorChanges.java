package io.millrace.migration.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.migration.records.CommittedValues.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records add the connectors of a source to a topic that the target's own workers have used. Pure.
 *
 * @param records to be written, in this order
 * @param kept the connectors for which the target has written other values, which stay
 * @param stopped the connectors that the records add as stopped ones
 */
record ConnectorChanges(List<Change> records, Set<String> kept, Set<String> stopped) {
    private static final String CONFIG = "connector-";
    private static final String STATE = "target-state-";
    private static final JsonMapper JSON = new JsonMapper();

    /** As a worker writes it. Workers from before Kafka 3.5 know only the first field. */
    private static final String STOPPED = "{\"state\":\"PAUSED\",\"state.v2\":\"STOPPED\"}";

    /** @param value null for a tombstone */
    record Change(Bytes key, @Nullable Bytes value) {
        /** Returns the settings of a connector that a backup has hidden. */
        List<String> hiddenKeys() {
            try {
                return JSON
                        .readTree(value == null ? "" : Utils.utf8(value.get()))
                        .path("properties")
                        .properties()
                        .stream()
                        .filter(setting -> setting.getValue().asText().contains(Password.HIDDEN))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();
            } catch (JsonProcessingException notWrittenByAWorker) {
                return List.of();
            }
        }
    }

    /** Adds the connectors that the target lacks. Each follows its state, so that it does not start after an interrupted restore either. */
    static ConnectorChanges ofRestoredConfigs(Map<Bytes, Value> source, Map<Bytes, Value> target) {
        List<Change> records = new ArrayList<>();
        Set<String> kept = new TreeSet<>();
        Set<String> stopped = new TreeSet<>();
        new TreeMap<>(source)
                .forEach((key, wanted) -> name(key, CONFIG)
                        .filter(_ -> wanted.bytes() != null)
                        .ifPresent(name -> {
                            Value present = target.get(key);
                            if (present == null || present.bytes() == null) {
                                records.add(new Change(
                                        Bytes.wrap(Utils.utf8(STATE + name)), Bytes.wrap(Utils.utf8(STOPPED))));
                                records.add(new Change(key, wanted.bytes()));
                                stopped.add(name);
                            } else if (!Objects.equals(wanted.bytes(), present.bytes())) {
                                kept.add(name);
                            }
                        }));
        return new ConnectorChanges(records, kept, stopped);
    }

    /** Leaves out tasks and session keys, which a worker generates. A state precedes its connector, so that a paused one does not start. */
    static ConnectorChanges ofConfigs(Map<Bytes, Value> source, Map<Bytes, Value> target) {
        ConnectorChanges configs = of(source, target, key -> name(key, CONFIG), Set.of());
        ConnectorChanges states = of(source, target, key -> name(key, STATE), configs.kept());
        return new ConnectorChanges(
                Stream.concat(states.records().stream(), configs.records().stream())
                        .toList(),
                states.kept(),
                Set.of());
    }

    /** @param kept connectors of the target that only have the name of one in the source */
    static ConnectorChanges ofOffsets(Map<Bytes, Value> source, Map<Bytes, Value> target, Set<String> kept) {
        return of(source, target, key -> Optional.of(connectorOfOffset(key)), kept);
    }

    private static ConnectorChanges of(
            Map<Bytes, Value> source,
            Map<Bytes, Value> target,
            Function<Bytes, Optional<String>> connectorOf,
            Set<String> skipped) {
        List<Change> records = new ArrayList<>();
        Set<String> kept = new TreeSet<>(skipped);
        new TreeMap<>(source).forEach((key, wanted) -> {
            Optional<String> connector = connectorOf.apply(key).filter(name -> !skipped.contains(name));
            Value present = target.getOrDefault(key, new Value(null, 0, true));
            if (connector.isEmpty() || Objects.equals(wanted.bytes(), present.bytes())) {
                return;
            }
            if (present.isCopied() || present.bytes() == null) {
                records.add(new Change(key, wanted.bytes()));
            } else {
                kept.add(connector.get());
            }
        });
        return new ConnectorChanges(records, kept, Set.of());
    }

    private static Optional<String> name(Bytes key, String prefix) {
        return Optional.of(Utils.utf8(key.get()))
                .filter(text -> text.startsWith(prefix))
                .map(text -> text.substring(prefix.length()));
    }

    /** The key is a JSON array of the connector's name and a source partition. */
    private static String connectorOfOffset(Bytes key) {
        String text = Utils.utf8(key.get());
        try {
            return JSON.readTree(text).path(0).asText(text);
        } catch (JsonProcessingException notWrittenByAWorker) {
            return text;
        }
    }
}
