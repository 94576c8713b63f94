package io.millrace.insight.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.ActivityRows.ChangeRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeHistoryTest {
    @TempDir
    Path directory;

    private static ChangeRow change(long timeMs) {
        return new ChangeRow(timeMs, "group", "a\n\"ü\"", "x".repeat(300), "User:ann", "tool", "::1");
    }

    private void write(int firstMs, int count) {
        var history = new ChangeHistory(directory);
        IntStream.range(firstMs, firstMs + count).forEach(timeMs -> history.add(change(timeMs)));
        history.write();
    }

    @Test
    void survivesRestartsAndAnIncompleteLine() throws IOException {
        write(1, 2);
        Files.writeString(directory.resolve("changes.log"), "\n{\"timeMs\":3,\"ki", StandardOpenOption.APPEND);
        write(4, 1);

        assertThat(new ChangeHistory(directory).since(2)).containsExactly(change(4), change(2));
    }

    @Test
    void dropsTheOldestChanges() throws IOException {
        write(0, 6_000);

        assertThat(new ChangeHistory(directory).since(0))
                .startsWith(change(5_999))
                .hasSizeBetween(2_000, 5_500);
    }
}
