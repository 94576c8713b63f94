package io.millrace.standby.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.standby.EarlierCompaction;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CompactionChangesTest {
    private static final Map<String, String> SHORT = Map.of("log.cleaner.delete.retention.ms", "100");

    private ClusterImage image = ClusterImage.EMPTY;

    @BeforeEach
    void createPrimary() {
        apply(new MetadataCommand.CreateCluster(Uuid.randomUuid(), FeatureLevel.TYPED_STATE));
        for (int id = 0; id < 2; id++) {
            apply(new MetadataCommand.RegisterBroker(new BrokerRegistration(
                    id,
                    Uuid.randomUuid(),
                    0,
                    List.of(),
                    null,
                    FeatureLevelRange.KNOWN,
                    List.of(),
                    BrokerState.UNFENCED)));
        }
        createTopic("table", Map.of("cleanup.policy", "compact"));
        createTopic("own", Map.of("cleanup.policy", "compact", "delete.retention.ms", "5000"));
        createTopic("events", Map.of());
        apply(new MetadataCommand.ChangeState(StateParts.COPY_COUNTS.set("standby", 1L)));
    }

    private void createTopic(String name, Map<String, String> settings) {
        apply(new MetadataCommand.CreateTopic(name, Uuid.randomUuid(), List.of(List.of(0, 1)), settings));
    }

    private void apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, command).image();
    }

    private void start(Map<String, String> file, long nowMs) {
        CompactionChanges.atStart(new EffectiveConfig(1, StaticConfig.parse(file)), image, nowMs)
                .ifPresent(this::apply);
    }

    @Test
    void remembersAShorterTimeThatOneBrokerHadInItsFile() {
        start(SHORT, 10);
        assertThat(CompactionChanges.lowestTombstoneMs(image, "table")).contains(100L);
        assertThat(CompactionChanges.lowestTombstoneMs(image, "events")).isEmpty();

        start(Map.of(), 20);

        assertThat(CompactionChanges.lowestTombstoneMs(image, "table")).contains(86_400_000L);
        assertThat(image.state().keys(StateParts.EARLIER_COMPACTIONS)).containsExactly("table");
        assertThat(image.state().get(StateParts.EARLIER_COMPACTIONS, "table")).contains(new EarlierCompaction(100, 20));
    }

    @Test
    void remembersThatAFileHadTurnedCompactionOn() {
        start(Map.of("log.cleanup.policy", "compact"), 10);
        start(Map.of(), 20);
        assertThat(image.state().keys(StateParts.EARLIER_COMPACTIONS)).containsExactly("events");
    }

    @Test
    void restartWithTheSameValuesWritesNothing() {
        assertThat(CompactionChanges.atStart(new EffectiveConfig(1, StaticConfig.EMPTY), image, 10))
                .isEmpty();
        start(SHORT, 10);
        assertThat(CompactionChanges.atStart(new EffectiveConfig(1, StaticConfig.parse(SHORT)), image, 20))
                .isEmpty();
    }
}
