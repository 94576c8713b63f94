package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StartOptionsTest {
    @Test
    void hasDefaultsWithoutOptions() {
        StartOptions options = parse();

        assertThat(options.settings()).isEmpty();
        assertThat(options.configFile()).isEmpty();
        assertThat(options.logLevel()).isEqualTo("INFO");
        assertThat(options.help()).isFalse();
    }

    @Test
    void optionsSetConfigurationKeys() {
        StartOptions options =
                parse("--data", "/tmp/d", "--listen=127.0.0.1:1", "--insecure", "--config", "a.properties");

        assertThat(options.settings())
                .containsEntry("data.dir", "/tmp/d")
                .containsEntry("listen", "127.0.0.1:1")
                .containsEntry("insecure", "true");
        assertThat(options.configFile()).contains(Path.of("a.properties"));
    }

    @Test
    void valueMayContainEqualsSigns() {
        StartOptions options = parse("--set", "a=b=c", "--set=d=e", "--set", "empty=");

        assertThat(options.settings())
                .containsEntry("a", "b=c")
                .containsEntry("d", "e")
                .containsEntry("empty", "");
    }

    @Test
    void lastValueOfAKeyCounts() {
        assertThat(parse("--data", "x", "--set", "data.dir=y").settings()).containsEntry("data.dir", "y");
    }

    @Test
    void repeatedListenAndJoinAddAddresses() {
        assertThat(parse("--listen", "127.0.0.1:1", "--listen=SSL://127.0.0.1:2")
                        .settings())
                .containsEntry("listen", "127.0.0.1:1,SSL://127.0.0.1:2");
        assertThat(parse("--join", "a:1", "--join", "b:1").settings()).containsEntry("join", "a:1,b:1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--data", "--config", "--join-key-file", "--log-level"})
    void rejectsRepeatedOption(String option) {
        assertThatThrownBy(() -> parse(option, "info", option, "warn"))
                .isInstanceOf(CliException.class)
                .hasMessageContaining(option + " is given twice");
    }

    @Test
    void warnsOfRepeatedKeyWithDifferentValues() {
        assertThat(parse("--set", "a=1", "--set", "a=2").warnings())
                .singleElement()
                .asString()
                .contains("--set sets a more than once");
        assertThat(parse("--set", "a=1", "--set", "a=1").warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        --dat | Unknown option '--dat'
        broker | Unknown option 'broker'
        --data | --data requires a value
        --set=x | --set requires KEY=VALUE, not 'x'
        --log-level=loud | --log-level must be error, warn, info, debug or trace, not 'loud'
        """)
    void rejectsInvalidOption(String argument, String expected) {
        assertThatThrownBy(() -> parse(argument))
                .isInstanceOfSatisfying(
                        CliException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.USAGE))
                .hasMessageContaining(expected)
                .hasMessageContaining("millrace start --help");
    }

    private static StartOptions parse(String... args) {
        return StartOptions.parse(List.of(args));
    }
}
