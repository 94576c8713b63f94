package io.millrace.quorum.witness;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.command.CommandProcessor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Turns retention off in metadata that has lost its latest changes. One of them may have made a retention longer, and the older value would
 * delete records at the next start. Pure.
 *
 * @param image the metadata without retention
 * @param replaced the settings that the operator can put back
 */
public record HeldRetention(ClusterImage image, List<Setting> replaced) {
    private static final String UNLIMITED = "-1";
    private static final List<String> OF_TOPICS =
            List.of(TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG);
    private static final List<String> OF_BROKERS = List.of("log.retention.ms", "log.retention.bytes");

    /** @param value empty if the key was not set */
    public record Setting(ConfigResource resource, String key, Optional<String> value) {}

    public static HeldRetention of(ClusterImage image) {
        List<Setting> settings = new ArrayList<>();
        image.configs()
                .forEach((resource, values) -> keys(resource).stream()
                        .filter(key -> !values.getOrDefault(key, UNLIMITED).equals(UNLIMITED))
                        .forEach(
                                key -> settings.add(new Setting(resource, key, Optional.ofNullable(values.get(key))))));
        // The defaults of the cluster override those in a broker's file.
        OF_BROKERS.stream()
                .filter(key -> !image.configs(ElectionSettings.ALL_BROKERS).containsKey(key))
                .forEach(key -> settings.add(new Setting(ElectionSettings.ALL_BROKERS, key, Optional.empty())));
        settings.sort(Comparator.comparing(setting -> setting.resource().name()));
        ClusterImage held = image;
        for (Setting setting : settings) {
            var change = new ConfigChange(setting.resource(), Map.of(setting.key(), UNLIMITED), List.of());
            var applied = CommandProcessor.apply(held, new ChangeConfigs(List.of(change)));
            if (applied.result() instanceof CommandResult.Refused refused) {
                throw new IllegalStateException("Cannot turn off " + setting + ": " + refused.message());
            }
            held = applied.image();
        }
        return new HeldRetention(held.withVersion(image.version()), List.copyOf(settings));
    }

    private static List<String> keys(ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC -> InternalTopics.isOfBrokersOrWorkers(resource.name()) ? List.of() : OF_TOPICS;
            case BROKER -> OF_BROKERS;
            default -> List.of();
        };
    }
}
