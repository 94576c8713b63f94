package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuperUsersTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PLAINTEXT://:9092             | PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL | false
        SASL_SSL://:9092              |                                               | true
        inner://:9092, outer://:9093  | inner:PLAINTEXT, outer:ssl                    | true
        """)
    void onlyListenersInUseAuthenticate(String listeners, String protocols, boolean expected) {
        var config = new Config(List.of(
                new ConfigEntry("listeners", listeners), new ConfigEntry("listener.security.protocol.map", protocols)));

        assertThat(SuperUsers.authenticates(config)).isEqualTo(expected);
    }
}
