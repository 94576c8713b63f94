package io.millrace.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterKeyFileTest {
    private static final ClusterSecrets GIVEN = new ClusterSecrets(ClusterKey.random(), "an authority\n");

    @TempDir
    Path data = Path.of("");

    private Path meta = data;

    @BeforeEach
    void nameDirectory() {
        meta = data.resolve("meta");
    }

    @Test
    void createsKeyForStandaloneBrokerThatOnlyOwnerCanRead() throws IOException {
        ClusterSecrets created = ClusterKeyFile.open(meta, Optional.empty(), false);

        assertThat(ClusterKeyFile.open(meta, Optional.empty(), true)).isEqualTo(created);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(meta.resolve("cluster.key"))))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(meta)))
                .isEqualTo("rwx------");
    }

    @Test
    void requiresKeyToJoinClusterAndStoresIt() throws IOException {
        assertThatThrownBy(() -> ClusterKeyFile.open(meta, Optional.empty(), true))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("--join-key-file")
                .hasMessageContaining("millrace cluster key");

        ClusterKeyFile.open(meta, Optional.of(ClusterSecrets.parse(GIVEN.text())), true);

        assertThat(ClusterKeyFile.open(meta, Optional.empty(), true)).isEqualTo(GIVEN);
    }

    @Test
    void keepsAuthorityWhenSameKeyIsGivenAndBacksUpReplacedSecrets() throws IOException {
        ClusterKeyFile.open(meta, Optional.of(GIVEN), true);
        ClusterSecrets same = new ClusterSecrets(GIVEN.key(), "");
        ClusterSecrets other = new ClusterSecrets(ClusterKey.random(), "");

        assertThat(ClusterKeyFile.open(meta, Optional.of(same), true)).isEqualTo(GIVEN);
        assertThat(ClusterKeyFile.open(meta, Optional.of(other), true)).isEqualTo(other);
        assertThat(ClusterKeyFile.open(meta, Optional.empty(), true)).isEqualTo(other);
        try (Stream<Path> files = Files.list(meta)) {
            assertThat(files.filter(file -> !file.equals(ClusterKeyFile.of(meta))))
                    .singleElement()
                    .satisfies(backup -> assertThat(backup).hasContent(GIVEN.text()));
        }
    }

    @Test
    void startWithTheSameJoinKeyUndoesNoStepOfARotation() throws IOException {
        ClusterKey next = ClusterKey.random();
        ClusterSecrets both = GIVEN.withNext(next);
        ClusterSecrets rotated = both.withOnly(next.fingerprint());
        for (ClusterSecrets stored : List.of(both, rotated)) {
            ClusterKeyFile.write(meta, stored);
            for (ClusterSecrets given : List.of(GIVEN, GIVEN.withAuthority(""), new ClusterSecrets(next, ""))) {
                assertThat(ClusterKeyFile.open(meta, Optional.of(given), true)).isEqualTo(stored);
            }
        }
        assertThat(rotated.text())
                .startsWith(next.text())
                .doesNotContain(GIVEN.key().text());

        var otherAuthority = new ClusterSecrets(next, "another authority\n");
        ClusterSecrets replaced = ClusterKeyFile.open(meta, Optional.of(otherAuthority), true);
        assertThat(replaced.authority()).isEqualTo("another authority\n");
        assertThat(replaced.keys()).containsExactly(next);
        assertThat(replaced.retired()).containsAll(rotated.retired());
    }

    @Test
    void startWithAnEarlierJoinKeyDoesNotBringAReplacedAuthorityBack() throws IOException {
        ClusterKeyFile.open(meta, Optional.of(GIVEN.withAuthority("")), true);
        assertThat(ClusterKeyFile.open(meta, Optional.of(GIVEN), true)).isEqualTo(GIVEN);
        assertThat(ClusterKeyFile.open(meta, Optional.of(GIVEN.withAuthority("an authority\r\n")), true))
                .isEqualTo(GIVEN);

        List<ClusterSecrets> files = List.of(GIVEN, GIVEN.withAuthority("second\n"), GIVEN.withAuthority("third\n"));
        for (ClusterSecrets given : files) {
            assertThat(ClusterKeyFile.open(meta, Optional.of(given), true).authority())
                    .isEqualTo(given.authority());
        }

        for (ClusterSecrets given : files) {
            assertThat(ClusterKeyFile.open(meta, Optional.of(given), true).authority())
                    .isEqualTo("third\n");
        }
    }

    @Test
    void replacesDamagedFileOnlyByGivenSecrets() throws IOException {
        OwnerOnlyFile.write(ClusterKeyFile.of(meta), "cut");
        assertThatThrownBy(() -> ClusterKeyFile.open(meta, Optional.empty(), false))
                .hasMessageContaining("--join-key-file");

        ClusterKeyFile.open(meta, Optional.of(GIVEN), true);

        assertThat(ClusterKeyFile.open(meta, Optional.empty(), true)).isEqualTo(GIVEN);
        assertThat(meta).isDirectoryContaining("glob:**/cluster.key-*");
    }
}
