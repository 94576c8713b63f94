package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class TopicOriginTest {
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    private static final Map<String, String> COPIED = Map.of(TopicConfigs.COPIED_FROM, "a@east");

    private final ConfigChangePlanner planner = new ConfigChangePlanner(new EffectiveConfig(0, StaticConfig.EMPTY));

    private static ClusterImage image(int level, Map<String, String> topicConfig) {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : RandomCommands.newCluster()) {
            image = CommandProcessor.apply(
                            image, command instanceof CreateCluster ? new CreateCluster(Uuid.ONE_UUID, level) : command)
                    .image();
        }
        return CommandProcessor.apply(image, new CreateTopic("t", new Uuid(1, 2), List.of(List.of(0)), topicConfig))
                .image();
    }

    @Test
    void staysWhenAClientReplacesTheConfiguration() {
        assertThat(planner.replaceAll(image(FeatureLevel.LATEST, COPIED), TOPIC, Map.of())
                        .remove())
                .isEmpty();
    }

    @Test
    void keepsAClusterIdThatContainsSeparators() {
        var origin = new TopicOrigin(List.of("b", "a"), "prod@east,1");

        assertThat(TopicOrigin.parse(origin.text())).isEqualTo(origin);
        assertThat(TopicOrigin.of(Map.of())).isEqualTo(TopicOrigin.NONE);
    }
}
