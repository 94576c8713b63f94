package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramVersionTest {
    @ParameterizedTest
    @CsvSource({
        "1.2.3, 0123abcd, 1.2.3 (0123abcd)",
        "1.2.3, ${millrace.commit}, 1.2.3",
        "${project.version}, ${millrace.commit}, unknown"
    })
    void showsWhatTheBuildHasFilledIn(String version, String commit, String text) {
        var properties = new Properties();
        properties.putAll(Map.of("version", version, "commit", commit));

        assertThat(ProgramVersion.of(properties).text()).isEqualTo(text);
    }
}
