package io.millrace.metadata.legacy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.DeletedTopics.Kept;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.StateChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Converts images and commands between typed state and the {@link HiddenKeys} of feature levels up to 11. A converted command has the
 * same result on a broker of release 1.2 as the typed one has here. Pure.
 */
public final class HiddenKeyConversion {
    private HiddenKeyConversion() {}

    /** Returns the command as release 1.2 submits it. Only a codec may use the result. */
    public static MetadataCommand toHiddenKeys(MetadataCommand command) {
        if (command instanceof ChangeState change) {
            return new ChangeConfigs(hide(List.of(), change.changes()));
        }
        if (command instanceof ChangeConfigs change) {
            return new ChangeConfigs(hide(change.changes(), change.state()));
        }
        return withNewTopic(
                command,
                topic -> new CreateTopic(
                        topic.name(), topic.id(), topic.assignment(), hide(topic.configs(), topic.state())));
    }

    /** Returns the typed form of a command that was read in an old format. */
    public static MetadataCommand toTypedState(MetadataCommand command) {
        if (command instanceof ChangeConfigs old) {
            List<ConfigChange> changes = new ArrayList<>();
            List<StateChange<?, ?>> state = new ArrayList<>();
            for (ConfigChange change : old.changes()) {
                ConfigChange ofUser = withoutHiddenKeys(change);
                if (!ofUser.set().isEmpty() || !ofUser.remove().isEmpty() || ofUser.equals(change)) {
                    changes.add(ofUser);
                }
                state.addAll(stateIn(change));
            }
            return changes.isEmpty() && !state.isEmpty() ? new ChangeState(state) : new ChangeConfigs(changes, state);
        }
        return withNewTopic(command, topic -> {
            ConfigChange values = ofTopic(topic.name(), topic.configs());
            return new CreateTopic(
                    topic.name(),
                    topic.id(),
                    topic.assignment(),
                    withoutHiddenKeys(values).set(),
                    ClusterState.EMPTY.with(stateIn(values)));
        });
    }

    private static MetadataCommand withNewTopic(MetadataCommand command, UnaryOperator<CreateTopic> convert) {
        if (command instanceof AdoptTopic adopt) {
            return new AdoptTopic(
                    convert.apply(adopt.topic()), adopt.firstNew(), adopt.leaderEpoch(), adopt.nextProducerId());
        }
        return command instanceof CreateTopic topic ? convert.apply(topic) : command;
    }

    /** Returns the image as release 1.2 holds it. Only a codec may use the result. */
    public static ClusterImage toHiddenKeys(ClusterImage image) {
        PMap<ConfigResource, PMap<String, String>> configs = image.configs();
        for (ConfigChange change : hide(List.of(), image.state().entries())) {
            configs = configs.plus(
                    change.resource(), image.configs(change.resource()).plusAll(change.set()));
        }
        DeletedTopics deleted = image.deleted();
        for (Kept kept : image.deleted().kept().values()) {
            deleted = deleted.with(
                    new Kept(kept.topic(), HashTreePMap.from(hide(kept.configs(), kept.state())), kept.deletedMs()));
        }
        return image.withConfigs(configs, ClusterState.EMPTY).withDeleted(deleted);
    }

    /** Returns the typed form of an image that was read in an old format. */
    public static ClusterImage toTypedState(ClusterImage image) {
        PMap<ConfigResource, PMap<String, String>> configs = HashTreePMap.empty();
        ClusterState state = ClusterState.EMPTY;
        for (var entry : image.configs().entrySet()) {
            var values = new ConfigChange(entry.getKey(), entry.getValue(), List.of());
            Map<String, String> ofUser = withoutHiddenKeys(values).set();
            configs = ofUser.isEmpty() ? configs : configs.plus(entry.getKey(), HashTreePMap.from(ofUser));
            state = state.with(stateIn(values));
        }
        DeletedTopics deleted = image.deleted();
        for (Kept kept : image.deleted().kept().values()) {
            ConfigChange values = ofTopic(kept.name(), kept.configs());
            ClusterState ofTopic = ClusterState.EMPTY.with(stateIn(values));
            deleted = deleted.with(new Kept(
                    kept.topic(),
                    HashTreePMap.from(withoutHiddenKeys(values).set()),
                    ofTopic,
                    keptBytes(ofTopic),
                    kept.deletedMs()));
        }
        return image.withConfigs(configs, state).withDeleted(deleted);
    }

    /** Returns the heap that these levels count for the state of a deleted topic. It decides which topics a deletion discards. */
    public static long keptBytes(ClusterState ofTopic) {
        return DeletedTopics.heapBytesOf(hide(Map.of(), ofTopic));
    }

    private static ConfigChange ofTopic(String name, Map<String, String> values) {
        return new ConfigChange(new ConfigResource(ConfigResource.Type.TOPIC, name), values, List.of());
    }

    private static Map<String, String> hide(Map<String, String> configs, ClusterState ofTopic) {
        Map<String, String> all = new HashMap<>(configs);
        ofTopic.entries().forEach(entry -> all.putAll(write(entry).set()));
        return all;
    }

    /**
     * A user's change loses its hidden keys, because an old broker would apply them to the state. The state has one change for each
     * resource, because an old broker holds the elections again for each.
     */
    private static List<ConfigChange> hide(List<ConfigChange> ofUser, List<StateChange<?, ?>> state) {
        Map<ConfigResource, ConfigChange> byResource = new LinkedHashMap<>();
        for (StateChange<?, ?> each : state) {
            ConfigChange change = write(each);
            byResource.merge(change.resource(), change, HiddenKeyConversion::merge);
        }
        return Stream.concat(ofUser.stream().map(HiddenKeyConversion::withoutHiddenKeys), byResource.values().stream())
                .toList();
    }

    private static ConfigChange merge(ConfigChange first, ConfigChange second) {
        Map<String, String> set = new HashMap<>(first.set());
        second.remove().forEach(set::remove);
        set.putAll(second.set());
        List<String> remove =
                Stream.concat(first.remove().stream(), second.remove().stream()).toList();
        return new ConfigChange(first.resource(), set, remove);
    }

    private static ConfigChange write(StateChange<?, ?> change) {
        for (HiddenKey<?, ?> key : HiddenKeys.ALL) {
            if (key.part().id() == change.part().id()) {
                return key.write(change);
            }
        }
        throw new IllegalArgumentException("Feature levels up to 11 cannot store " + change.part());
    }

    /** A name that is both removed and set counts as set. */
    private static List<StateChange<?, ?>> stateIn(ConfigChange change) {
        List<StateChange<?, ?>> state = new ArrayList<>();
        Stream.concat(change.remove().stream(), change.set().keySet().stream().sorted())
                .distinct()
                .forEach(name -> HiddenKeys.ALL.forEach(
                        key -> key.read(change.resource(), name, change.set()).ifPresent(state::add)));
        return state;
    }

    private static ConfigChange withoutHiddenKeys(ConfigChange change) {
        Map<String, String> set = new HashMap<>(change.set());
        set.keySet().removeIf(name -> isHidden(change.resource(), name));
        List<String> remove = change.remove().stream()
                .filter(name -> !isHidden(change.resource(), name))
                .toList();
        return new ConfigChange(change.resource(), set, remove);
    }

    private static boolean isHidden(ConfigResource resource, String name) {
        return HiddenKeys.ALL.stream().anyMatch(key -> key.hides(resource, name));
    }
}
