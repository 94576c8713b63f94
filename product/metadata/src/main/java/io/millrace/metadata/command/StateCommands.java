package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.config.AgreedStore;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StatePart;
import io.millrace.metadata.state.Successor;
import java.util.List;

/** Applies the changes of typed state in a command, with the rules of their parts. */
final class StateCommands {
    private StateCommands() {}

    static void change(ClusterImage image, ImageBuilder next, List<StateChange<?, ?>> changes) {
        for (StateChange<?, ?> change : changes) {
            change.topic().ifPresent(topic -> ConfigCommands.requireTopic(image, topic));
            if (hasEffect(image, next, change)) {
                next.state(change);
            }
        }
    }

    static boolean affectElections(List<StateChange<?, ?>> changes) {
        return changes.stream().anyMatch(change -> change.part().has(StatePart.Trait.AFFECTS_ELECTIONS));
    }

    private static <K, V> boolean hasEffect(ClusterImage image, ImageBuilder next, StateChange<K, V> change) {
        StatePart<K, V> part = change.part();
        if (change.value().orElse(null) instanceof Successor successor) {
            String presentId = next.state()
                    .get(part, change.key())
                    .map(present -> ((Successor) present).id())
                    .orElse("");
            return successor.replaces().equals(presentId);
        }
        if (change.value().isPresent()) {
            return !part.has(StatePart.Trait.FIRST_VALUE_WINS) || !next.state().has(part, change.key());
        }
        return !part.equals(StateParts.BROKER_KEY)
                && !(part.equals(StateParts.STORE_MARKER) && AgreedStore.hasRemoteRecords(image));
    }
}
