package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AgreedBrokerKeyTest {
    private static ClusterImage apply(ClusterImage image, MetadataCommand command) {
        return CommandProcessor.apply(image, command).image();
    }

    /** Several brokers propose a key at the same time. */
    @Test
    void firstProposalIsFinal() {
        ClusterImage first = apply(ClusterImage.EMPTY, AgreedBrokerKey.propose("a"));
        ClusterImage second = apply(first, AgreedBrokerKey.propose("b"));
        ClusterImage other = apply(
                second,
                new ChangeConfigs(List.of(new ConfigChange(
                        ElectionSettings.ALL_BROKERS, Map.of("log.cleaner.threads", "2"), List.of()))));

        assertThat(AgreedBrokerKey.in(ClusterImage.EMPTY)).isEmpty();
        assertThat(AgreedBrokerKey.in(other)).hasValue("a");
        assertThat(other.configs(ElectionSettings.ALL_BROKERS)).containsEntry("log.cleaner.threads", "2");
    }
}
