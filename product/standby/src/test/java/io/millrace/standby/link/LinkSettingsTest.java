package io.millrace.standby.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.standby.StandbyLink;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkSettingsTest {
    private static final String LOGIN =
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"ann\" password=\"a\\\";b\";";

    @Test
    void acceptsAPasswordLogin() {
        Map<String, String> settings = Map.of("bootstrap.servers", "a:1", "sasl.jaas.config", LOGIN);

        LinkSettings.check(settings);

        assertThat(StandbyLink.user(settings)).hasValue("ann");
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.truststore.location, /etc/ca.pem",
        "sasl.login.callback.handler.class, a.Handler",
        "config.providers, file",
        "sasl.jaas.config, a.OtherLoginModule required;"
    })
    void refusesSettingsThatReadFilesOrLoadClasses(String key, String value) {
        assertThatThrownBy(() -> LinkSettings.check(Map.of("bootstrap.servers", "a:1", key, value)))
                .isInstanceOf(InvalidConfigurationException.class);
    }
}
