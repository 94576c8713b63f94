package io.millrace.metadata.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Configuration files for released versions must keep working. */
class ReleasedKeysTest {
    @Test
    void knowsAllReleasedKeys() throws IOException {
        List<String> known = Stream.of(BrokerConfigs.catalogue(), TopicConfigs.catalogue(), GroupConfigs.catalogue())
                .flatMap(catalogue -> catalogue.keys().stream())
                .map(ConfigKey::name)
                .toList();
        try (InputStream in =
                Objects.requireNonNull(ReleasedKeysTest.class.getResourceAsStream("/released/keys.txt"))) {
            assertThat(known)
                    .containsAll(new String(in.readAllBytes(), UTF_8).lines().toList());
        }
    }
}
