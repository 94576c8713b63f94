package io.millrace.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.user.PasswordInput;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests configuration and password files in the encodings that editors use. */
class TextFileEncodingTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-8, \uFEFF", "UTF-16LE, \uFEFF", "UTF-16BE, \uFEFF"})
    void readsSettingsAndPasswordsInUtf8AndUtf16(String charset, String mark) throws IOException {
        Path settings = file(mark + "num.partitions=3\r\nbroker.rack=Süd\r\n", Charset.forName(charset));
        assertThat(PropertiesFile.read("--config", settings))
                .isEqualTo(Map.of("num.partitions", "3", "broker.rack", "Süd"));

        Path password = file(mark + "geheim ü\r\n", Charset.forName(charset));
        assertThat(PasswordInput.read("ann", password)).isEqualTo("geheim ü");
    }

    @Test
    void acceptsCommentsInLatin1() throws IOException {
        Path settings = file("# Größe\nnum.partitions=3\n", StandardCharsets.ISO_8859_1);

        assertThat(PropertiesFile.read("--config", settings)).isEqualTo(Map.of("num.partitions", "3"));
    }

    @Test
    void rejectsValueInLatin1AndNamesItsKey() throws IOException {
        Path settings = file("broker.rack=Süd\n", StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> PropertiesFile.read("--config", settings))
                .isInstanceOf(CliException.class)
                .hasMessageContaining(settings + " is not in UTF-8")
                .hasMessageContaining("broker.rack");
    }

    @Test
    void rejectsPasswordInLatin1() throws IOException {
        Path password = file("geheim ü\n", StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> PasswordInput.read("ann", password)).hasMessageContaining("is not in UTF-8");
    }

    @Test
    void rejectsPrivateKeyWithoutLineContinuationsAndDoesNotShowIt() throws IOException {
        String key = "ssl.keystore.key=-----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMGByqG\n-----END PRIVATE KEY-----";

        assertThatThrownBy(() -> PropertiesFile.read("--config", file(key, StandardCharsets.UTF_8)))
                .hasMessageContaining("the PEM text of ssl.keystore.key")
                .hasMessageNotContaining("MIGH");
        assertThat(PropertiesFile.read("--config", file(key.replace("\n", " \\\n"), StandardCharsets.UTF_8)))
                .containsOnlyKeys("ssl.keystore.key");
    }

    @Test
    void reportsMissingFileWithItsOption() {
        assertThatThrownBy(() -> PropertiesFile.read("--client-config", directory.resolve("none")))
                .isInstanceOfSatisfying(
                        CliException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.USAGE))
                .hasMessageContaining("--client-config: file " + directory.resolve("none") + " does not exist");
    }

    private Path file(String text, Charset charset) throws IOException {
        return Files.write(directory.resolve("file"), text.getBytes(charset));
    }
}
