package io.millrace.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.team.TeamLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.HashTreePMap;

class TopicDefaultsFileTest {
    private static final double DAY_MS = 86_400_000;

    @TempDir
    Path meta;

    private static ClusterImage withoutTeams() {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : List.of(
                new MetadataCommand.CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST),
                new MetadataCommand.RegisterBroker(
                        new BrokerRegistration(0, new Uuid(2, 2), 0, List.of(), null, false)),
                new MetadataCommand.CreateTopic("a.t", new Uuid(3, 3), List.of(List.of(0)), Map.of()))) {
            image = CommandProcessor.apply(image, command).image();
        }
        return image;
    }

    private static ClusterImage keepingEightDays() {
        ClusterImage image = withoutTeams();
        return image.withAccess(
                image.access()
                        .withQuotas(HashTreePMap.singleton(
                                TeamLimits.entity("a."), HashTreePMap.singleton("min.retention.ms", 8 * DAY_MS))),
                image.features());
    }

    private static void start(Path directory, ClusterImage image, int retentionHours) throws IOException {
        var file = new StaticConfig(Map.of("log.retention.hours", Integer.toString(retentionHours)), List.of());
        TopicDefaultsFile.check(directory, new EffectiveConfig(0, file), image);
    }

    @Test
    void replacesADamagedFileOnlyIfAllTopicsAreWithinTheirRanges() throws IOException {
        Path file = Files.writeString(meta.resolve("topic-defaults"), "log.retention.hours=damaged");

        assertThatThrownBy(() -> start(meta, keepingEightDays(), 1))
                .hasMessageContainingAll("the topic a.t would have retention.ms=3600000", "delete that file");
        assertThat(file).hasContent("log.retention.hours=damaged");

        start(meta, keepingEightDays(), 240);
        assertThat(file).hasContent("log.retention.hours=240");
    }

    @Test
    void startsWithoutStoringItsDefaultsOnlyIfNoTeamHasARange() {
        Path unwritable = meta.resolve("missing");

        assertThatCode(() -> start(unwritable, withoutTeams(), 1)).doesNotThrowAnyException();
        assertThatThrownBy(() -> start(unwritable, keepingEightDays(), 240)).hasMessageContaining("Make room");
    }
}
