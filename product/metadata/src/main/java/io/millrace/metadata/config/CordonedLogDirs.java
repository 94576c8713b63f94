package io.millrace.metadata.config;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Log directories that get no new replicas (KIP-1066, cordoned.log.dirs). Their existing replicas stay. Pure.
 *
 * @param names the configured paths, or {@link #ALL}
 */
public record CordonedLogDirs(List<String> names) {
    public static final String ALL = "*";

    /** @param broker configuration of the broker that has the directories */
    public static CordonedLogDirs of(ConfigValues broker) {
        return new CordonedLogDirs(broker.list(BrokerConfigs.CORDONED_LOG_DIRS));
    }

    /**
     * Whether all log directories of a broker are cordoned, so that it gets no new replicas. Considers only dynamic configuration,
     * because other brokers do not know its configuration file. They do not know the paths of its directories either, so this counts
     * the cordoned ones: the broker has checked that each of them exists.
     */
    public static boolean coverAll(ClusterImage image, BrokerRegistration broker) {
        String text = dynamicValue(image, broker.id());
        if (text.isBlank()) {
            return false;
        }
        Set<Path> cordoned = List.of(text.split(",")).stream()
                .map(CordonedLogDirs::normalize)
                .collect(Collectors.toSet());
        return cordoned.contains(normalize(ALL))
                || cordoned.size() >= Math.max(1, broker.directories().size());
    }

    /** Whether a broker is cordoned as a drain does it. This resolves no paths, so metadata commands can depend on it. */
    public static boolean areWildcard(ClusterImage image, int brokerId) {
        return dynamicValue(image, brokerId).equals(ALL);
    }

    public static String dynamicValue(ClusterImage image, int brokerId) {
        return image.configs(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId)))
                .getOrDefault(BrokerConfigs.CORDONED_LOG_DIRS, "");
    }

    /** The registered brokers that can get new replicas. */
    public static List<BrokerRegistration> uncordonedBrokers(ClusterImage image) {
        return image.brokers().values().stream()
                .filter(broker -> !coverAll(image, broker))
                .toList();
    }

    public boolean contains(Path directory) {
        return names.contains(ALL)
                || names.stream().map(CordonedLogDirs::normalize).anyMatch(normalize(directory.toString())::equals);
    }

    /** Cordoned directories that the broker does not have. */
    List<String> unknown(List<String> logDirs) {
        Set<Path> known = logDirs.stream().map(CordonedLogDirs::normalize).collect(Collectors.toSet());
        return names.stream()
                .filter(name -> !name.equals(ALL) && !known.contains(normalize(name)))
                .toList();
    }

    private static Path normalize(String directory) {
        return Path.of(directory.strip()).toAbsolutePath().normalize();
    }
}
