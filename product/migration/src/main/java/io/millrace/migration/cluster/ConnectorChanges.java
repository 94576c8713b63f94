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
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;

/**
 * Decides which records add the connectors of a source to a topic that the target's own workers have used. Pure.
 *
 * @param keys whose values in the source are to be written, in this order
 * @param kept the connectors for which the target has written other values, which stay
 */
record ConnectorChanges(List<Bytes> keys, Set<String> kept) {
    private static final String CONFIG = "connector-";
    private static final String STATE = "target-state-";
    private static final JsonMapper JSON = new JsonMapper();

    /** Leaves out tasks and session keys, which a worker generates. A state precedes its connector, so that a paused one does not start. */
    static ConnectorChanges ofConfigs(Map<Bytes, Value> source, Map<Bytes, Value> target) {
        ConnectorChanges configs = of(source, target, key -> name(key, CONFIG), Set.of());
        ConnectorChanges states = of(source, target, key -> name(key, STATE), configs.kept());
        return new ConnectorChanges(
                Stream.concat(states.keys().stream(), configs.keys().stream()).toList(), states.kept());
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
        List<Bytes> keys = new ArrayList<>();
        Set<String> kept = new TreeSet<>(skipped);
        new TreeMap<>(source).forEach((key, wanted) -> {
            Optional<String> connector = connectorOf.apply(key).filter(name -> !skipped.contains(name));
            Value present = target.getOrDefault(key, new Value(null, 0, true));
            if (connector.isEmpty() || Objects.equals(wanted.bytes(), present.bytes())) {
                return;
            }
            if (present.isCopied() || present.bytes() == null) {
                keys.add(key);
            } else {
                kept.add(connector.get());
            }
        });
        return new ConnectorChanges(keys, kept);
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
