package io.millrace.coordinator.group.consumer;

import io.millrace.metadata.ClusterImage;
import java.util.function.Supplier;

/**
 * Supplies the current cluster image and configuration to the groups of a broker. Safe for any thread.
 *
 * @param image returns the latest image
 * @param config returns the latest configuration, parts of which can change while the broker runs
 */
public record GroupContextSource(
        Supplier<ClusterImage> image, Supplier<ConsumerGroupConfig> config, TopicRegexCache regexes) {
    /** A cluster without topics, with default configuration. */
    public static final GroupContextSource EMPTY =
            new GroupContextSource(() -> ClusterImage.EMPTY, () -> ConsumerGroupConfig.DEFAULTS);

    public GroupContextSource(Supplier<ClusterImage> image, Supplier<ConsumerGroupConfig> config) {
        this(image, config, new TopicRegexCache());
    }

    /** A consistent snapshot for one command. */
    public GroupContext current() {
        return new GroupContext(image.get(), config.get(), regexes);
    }
}
