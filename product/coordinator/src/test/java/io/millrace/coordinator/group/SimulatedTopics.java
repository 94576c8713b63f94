package io.millrace.coordinator.group;

import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.command.CommandProcessor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePVector;

/**
 * The topics and brokers of a simulated cluster. Partition i of a topic has one replica, on broker i modulo the number
 * of brokers. Each broker has a rack.
 */
public final class SimulatedTopics {
    private final Map<String, TopicImage> topics = new TreeMap<>();
    private final List<BrokerRegistration> brokers = new ArrayList<>();
    private PMap<ConfigResource, PMap<String, String>> configs = HashTreePMap.empty();
    private ClusterImage image = ClusterImage.EMPTY;
    private long lastTopicId;

    /** @param racks one for each broker */
    public SimulatedTopics(String... racks) {
        for (int id = 0; id < racks.length; id++) {
            brokers.add(new BrokerRegistration(id, Uuid.ONE_UUID, id, List.of(), racks[id], false));
        }
    }

    public GroupContextSource context(ConsumerGroupConfig config) {
        return new GroupContextSource(() -> image, () -> config);
    }

    /** Creates a topic, or changes its number of partitions. */
    public void create(String name, int partitions) {
        TopicImage existing = topics.get(name);
        Uuid id = existing == null ? new Uuid(++lastTopicId, name.hashCode()) : existing.id();
        List<PartitionImage> partitionImages = IntStream.range(0, partitions)
                .map(index -> brokers.isEmpty() ? 0 : index % brokers.size())
                .mapToObj(broker -> new PartitionImage(List.of(broker), List.of(broker), broker, 0, 0))
                .toList();
        topics.put(name, new TopicImage(name, id, TreePVector.from(partitionImages)));
        updateImage();
    }

    /** Keeps the proof of the deletion, as a cluster does. */
    public void delete(String name) {
        image = image.withDeleted(image.deleted().withDiscarded(List.of(id(name))));
        topics.remove(name);
        updateImage();
    }

    /** Deletes a topic so that it can be restored, and returns its id. */
    Uuid keep(String name, long timeMs) {
        Uuid id = id(name);
        apply(new MetadataCommand.KeepDeletedTopic(id, timeMs, Long.MAX_VALUE));
        return id;
    }

    void restore(Uuid id, String name) {
        apply(new MetadataCommand.RestoreTopic(id, name, new Uuid(++lastTopicId, 0)));
    }

    void apply(MetadataCommand command) {
        ClusterImage latest = ClusterImage.of(
                image.version(), Uuid.ONE_UUID, FeatureLevel.LATEST, brokers, topics.values(), configs, 0);
        image = CommandProcessor.apply(latest.withDeleted(image.deleted()), command)
                .image();
        topics.clear();
        topics.putAll(image.topics());
    }

    /** Sets a configuration value of a group. */
    void configure(String group, String key, String value) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        configs = configs.plus(
                resource, configs.getOrDefault(resource, HashTreePMap.empty()).plus(key, value));
        updateImage();
    }

    private void updateImage() {
        image = ClusterImage.of(image.version() + 1, Uuid.ONE_UUID, 0, brokers, topics.values(), configs, 0)
                .withDeleted(image.deleted());
    }

    public Set<String> names() {
        return Set.copyOf(topics.keySet());
    }

    /** 0 if the topic does not exist. */
    public int partitions(String name) {
        TopicImage topic = topics.get(name);
        return topic == null ? 0 : topic.partitions().size();
    }

    /** Topic name and partition index, as in {@code t-0}; {@code deleted-0} for a deleted topic. */
    String name(Uuid topicId, int index) {
        return image.topicNames().getOrDefault(topicId, "deleted") + "-" + index;
    }

    /** The zero UUID if the topic does not exist. */
    public Uuid id(String name) {
        TopicImage topic = topics.get(name);
        return topic == null ? Uuid.ZERO_UUID : topic.id();
    }
}
