package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineTest {
    @Test
    void loadsNoExtensionsAndRemovesItsOwnAndAbandonedSpillFiles(@TempDir Path directory) throws IOException {
        Files.createFile(
                Files.createDirectory(directory.resolve("millrace-sql-0-1")).resolve("spill.lock"));
        Path unrelated = Files.createDirectory(directory.resolve("millrace-sql-notes"));
        try (var engine = new Engine(Engine.MEMORY_BYTES_DEFAULT, directory)) {
            assertThat(engine.texts("SELECT value FROM duckdb_settings() WHERE name LIKE 'auto%known_extensions'"))
                    .containsExactly("false", "false");
            assertThat(engine.texts("SELECT current_setting('temp_directory')").getFirst())
                    .startsWith(directory.toString());
        }
        assertThat(directory.toFile().listFiles()).containsExactly(unrelated.toFile());
    }

    @Test
    void runsWithoutATemporaryDirectoryUntilItIsCancelled(@TempDir Path directory) {
        try (var engine = new Engine(Engine.MEMORY_BYTES_DEFAULT, directory.resolve("missing"))) {
            assertThatThrownBy(() -> engine.rows("FROM range(10000)", _ -> engine.cancel()))
                    .hasMessage("The query was interrupted.");
        }
    }
}
