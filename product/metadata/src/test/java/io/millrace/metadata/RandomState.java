package io.millrace.metadata;

import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.PinnedPartitions;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StatePart;
import io.millrace.metadata.state.StateScope;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Adds changes of {@link StateParts}, deletions and restorations to {@link RandomCommands}. Values follow from the declared types. */
public final class RandomState {
    private final Random random;
    private final RandomCommands others;
    private final List<StatePart<?, ?>> parts;

    public RandomState(long seed, List<StatePart<?, ?>> parts) {
        this.parts = parts;
        random = new Random(seed);
        others = new RandomCommands(random.nextLong());
    }

    public MetadataCommand next(ClusterImage image) {
        List<String> topics = image.topics().keySet().stream().sorted().toList();
        String topic = topics.isEmpty() || random.nextInt(20) == 0 ? "none" : pick(topics);
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> new ChangeState(change(pick(parts), topic));
            // The limit is that of a few topics, so the size of their state decides which ones are discarded.
            case 4 ->
                new KeepDeletedTopic(
                        image.topic(topic).map(TopicImage::id).orElseGet(this::uuid),
                        image.version(),
                        random.nextInt(10_000, 30_000));
            case 5 -> restore(image);
            default -> withState(others.nextInCluster(image), topic);
        };
    }

    private MetadataCommand restore(ClusterImage image) {
        if (image.deleted().kept().isEmpty()) {
            return new RestoreTopic(uuid(), "none", uuid());
        }
        DeletedTopics.Kept kept = pick(image.deleted().oldestFirst());
        return new RestoreTopic(kept.id(), random.nextBoolean() ? kept.name() : word(), uuid());
    }

    private MetadataCommand withState(MetadataCommand command, String topic) {
        if (command instanceof CreateTopic create) {
            ClusterState state = ClusterState.EMPTY
                    .with(parts.stream()
                            .filter(_ -> random.nextBoolean())
                            .map(part -> change(part, create.name()))
                            .toList())
                    .ofTopic(create.name());
            return new CreateTopic(create.name(), create.id(), create.assignment(), create.configs(), state);
        }
        if (command instanceof ChangeConfigs change && random.nextBoolean()) {
            return new ChangeConfigs(change.changes(), List.of(change(pick(parts), topic)));
        }
        return command instanceof AlterReassignments alter
                ? new AlterReassignments(alter.targets(), true, random.nextBoolean())
                : command;
    }

    private <K, V> StateChange<K, V> change(StatePart<K, V> part, String topic) {
        K key = part.scope().keyType().cast(key(part, topic));
        return random.nextInt(3) == 0
                ? part.remove(key)
                : part.set(key, part.valueType().cast(valueOf(part, key)));
    }

    private Object key(StatePart<?, ?> part, String topic) {
        StateScope<?> scope = part.scope();
        if (part.equals(StateParts.KAFKA_FEATURES)) {
            return pick(List.of("group.version", "share.version", "metadata.version"));
        }
        return Map.<StateScope<?>, Object>of(
                        StateScope.CLUSTER,
                        StateScope.Single.KEY,
                        StateScope.BROKER,
                        random.nextInt(4),
                        StateScope.GROUP,
                        "group-" + random.nextInt(3),
                        StateScope.NAME,
                        "name-" + random.nextInt(3),
                        StateScope.TOPIC,
                        topic,
                        StateScope.PARTITION,
                        new TopicPartition(topic, random.nextInt(3)))
                .getOrDefault(scope, topic);
    }

    private Object valueOf(StatePart<?, ?> part, Object key) {
        if (part.equals(StateParts.SLOW_BROKERS)) {
            return new SlowBrokers.Mark(
                    (Integer) key, (SlowBrokers.Evidence) value(SlowBrokers.Evidence.class), random.nextInt(10_000));
        }
        if (part.equals(StateParts.PINNED_PARTITIONS)) {
            return PinnedPartitions.of(BitSet.valueOf(new long[] {random.nextInt(1, 4096)}));
        }
        return part.valueType().equals(Boolean.class) ? true : value(part.valueType());
    }

    private Object value(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            if (generic.getRawType().equals(Optional.class)) {
                return Optional.of(value(arguments[0])).filter(_ -> random.nextBoolean());
            }
            return generic.getRawType().equals(Map.class)
                    ? Map.of(value(arguments[0]), value(arguments[1]))
                    : Stream.generate(() -> value(arguments[0]))
                            .limit(random.nextInt(1, 4))
                            .toList();
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isEnum()) {
            return pick(Arrays.asList(plain.getEnumConstants()));
        }
        return switch (plain.getSimpleName()) {
            case "boolean", "Boolean" -> random.nextBoolean();
            case "int", "Integer" -> random.nextInt(4);
            case "long", "Long" -> Long.valueOf(random.nextLong(1L << 40));
            case "String" -> word();
            default -> newRecord(plain);
        };
    }

    private Object newRecord(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        try {
            return type.getConstructor(
                            components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(components.stream()
                            .map(component -> value(component.getGenericType()))
                            .toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Cannot create a " + type, e);
        }
    }

    private String word() {
        return "w" + random.nextInt(1_000_000);
    }

    private Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }

    private <T> T pick(Collection<T> values) {
        return List.copyOf(values).get(random.nextInt(values.size()));
    }
}
