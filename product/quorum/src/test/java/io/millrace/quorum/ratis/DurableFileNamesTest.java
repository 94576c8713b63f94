package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileNamesTest {
    @TempDir
    Path group;

    private final List<Path> flushed = new ArrayList<>();
    private Path current;
    private DurableFileNames names;

    @BeforeEach
    void createDirectory() throws IOException {
        current = Files.createDirectory(group.resolve("current"));
        names = new DurableFileNames(group, flushed::add);
    }

    /** File systems may have a resolution of 2 s, so a second change does not always change the modification time. */
    @Test
    void flushesAgainWhenTheModificationTimeMayHideAChange() throws IOException {
        FileTime modified = Files.getLastModifiedTime(current);
        names.flush();
        flushed.clear();

        Files.createFile(current.resolve("log_inprogress_1"));
        Files.setLastModifiedTime(current, modified);
        names.flush();

        assertThat(flushed).contains(current);
    }

    @Test
    void skipsADirectoryThatHasNotChanged() throws IOException {
        Files.setLastModifiedTime(current, FileTime.from(Instant.now().minus(Duration.ofHours(1))));
        names.flush();
        assertThat(flushed).contains(current);
        flushed.clear();

        names.flush();
        assertThat(flushed).doesNotContain(current);

        Files.createFile(current.resolve("log_inprogress_1"));
        names.flush();
        assertThat(flushed).contains(current);
    }
}
