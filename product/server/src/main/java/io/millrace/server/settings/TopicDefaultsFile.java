package io.millrace.server.settings;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.TeamRanges;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker from starting with a default that takes a topic out of the range of its team. A topic may have been outside before the range
 * was set, so the text file {@code topic-defaults} in the metadata directory has the defaults of the last start, as lines of KEY=VALUE.
 */
public final class TopicDefaultsFile {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDefaultsFile.class);

    private TopicDefaultsFile() {}

    /**
     * Compares the defaults of this start with the last ones, and stores them. Call it before retention runs.
     *
     * @throws IOException if a topic would leave its range, or if this start or the next one could not tell that
     */
    public static void check(Path metaDirectory, EffectiveConfig config, ClusterImage image) throws IOException {
        Path file = metaDirectory.resolve("topic-defaults");
        Map<String, String> defaults = topicDefaults(config.staticConfig());
        Optional<StaticConfig> last = Files.notExists(file) ? Optional.empty() : read(file, config, image);
        if (last.map(StaticConfig::values).equals(Optional.of(defaults))) {
            return;
        }
        Optional<String> refusal = last.flatMap(
                former -> new TeamRanges(new EffectiveConfig(config.brokerId(), former)).refusalOfFile(image, config));
        if (refusal.isPresent()) {
            throw new IOException("This broker does not start, because its defaults for topics have changed. "
                    + refusal.get() + " Until then, start the broker with the former defaults, which are in " + file);
        }
        write(file, defaults, image);
    }

    /** Without ranges, a full disk must not keep a broker from starting with a shorter retention. */
    private static void write(Path file, Map<String, String> defaults, ClusterImage image) throws IOException {
        String text = defaults.entrySet().stream()
                .map(each -> each.getKey() + '=' + each.getValue() + '\n')
                .collect(Collectors.joining());
        try {
            DurableFiles.write(file, ByteBuffer.wrap(Utils.utf8(text)));
        } catch (IOException e) {
            if (TeamLimits.all(image.access().quotas()).stream()
                    .anyMatch(team -> !team.settings().isEmpty())) {
                throw new IOException(
                        "Cannot store this broker's defaults for topics in " + file + ": " + e.getMessage()
                                + ". The next start needs them to keep topics within the ranges of their teams. Make room on"
                                + " that disk, or start with the former defaults and change them with 'millrace config set KEY=VALUE'",
                        e);
            }
            LOG.warn("Cannot store the defaults for topics in {}. Check the disk", file, e);
        }
    }

    private static Map<String, String> topicDefaults(StaticConfig config) {
        Map<String, String> defaults = new TreeMap<>(config.values());
        defaults.keySet()
                .retainAll(TopicConfigs.catalogue().keys().stream()
                        .flatMap(key -> key.brokerKeys().stream())
                        .map(ConfigKey.Synonym::name)
                        .toList());
        return defaults;
    }

    /** Empty if the file is damaged, but no default of this start puts a topic outside its range. */
    private static Optional<StaticConfig> read(Path file, EffectiveConfig config, ClusterImage image)
            throws IOException {
        try {
            var lines = new Properties();
            lines.load(new StringReader(Files.readString(file, StandardCharsets.UTF_8)));
            Map<String, String> values = Utils.propsToStringMap(lines);
            values.forEach(BrokerConfigs.catalogue()::parse);
            return Optional.of(new StaticConfig(values, List.of()));
        } catch (IOException | KafkaException | IllegalArgumentException e) {
            Optional<String> refusal = new TeamRanges(config).refusalOfPresentDefaults(image);
            if (refusal.isPresent()) {
                throw new IOException(
                        "Cannot read the defaults for topics of the last start from " + file + " (" + e.getMessage()
                                + "), so this broker cannot tell whether they have changed. " + refusal.get()
                                + " If its configuration is the same as at the last start, delete that file and start again",
                        e);
            }
            LOG.warn("{} is damaged, and is written again: {}", file, e.toString());
            return Optional.empty();
        }
    }
}
