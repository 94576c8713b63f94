package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OsErrorTest {
    @ParameterizedTest
    @CsvSource({
        "NO_SPACE, No space left on device",
        "NO_SPACE, Disk quota exceeded",
        "TOO_MANY_FILES, Too many open files",
        "TOO_MANY_FILES, Too many open files in system",
        "NO_MEMORY, Cannot allocate memory",
        "TRY_AGAIN, Interrupted system call",
        "TRY_AGAIN, Resource temporarily unavailable",
        "CONNECTION_REFUSED, Connection refused",
        "NO_SPACE, Quota exceeded",
        "NO_SPACE, Disc quota exceeded",
        "NO_SPACE, There is not enough space on the disk",
        "TOO_MANY_FILES, No file descriptors available",
        "NO_MEMORY, Out of memory",
        "BROKEN_PIPE, Broken pipe",
        "OTHER, Connection reset by peer",
        "FILE_FAULT, I/O error",
        "FILE_FAULT, Input/output error"
    })
    void recognizesErrorByText(OsError expected, String text) {
        assertThat(OsError.of(new IOException(text))).isEqualTo(expected);
        assertThat(OsError.of(new FileSystemException("/data/0", null, text))).isEqualTo(expected);
    }

    @Test
    void ignoresPathOfFile() {
        IOException broken = new FileSystemException("/Too many open files/0", null, "Input/output error");
        assertThat(OsError.of(broken)).isEqualTo(OsError.FILE_FAULT);
    }

    @Test
    void mapsFailedMmapToNoMemory() {
        assertThat(OsError.of(new IOException("Map failed", new OutOfMemoryError("Map failed"))))
                .isEqualTo(OsError.NO_MEMORY);
    }

    @Test
    void retriesWhileTooManyFilesAreOpen() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        String opened = OsError.whenFilesCanBeOpened(() -> {
            if (attempts.incrementAndGet() < 3) {
                throw new FileSystemException("/data/0", null, "Too many open files");
            }
            return "file";
        });
        assertThat(opened).isEqualTo("file");
        assertThat(attempts).hasValue(3);
    }

    @Test
    void doesNotRetryOtherErrors() {
        AtomicInteger attempts = new AtomicInteger();
        assertThatThrownBy(() -> OsError.whenFilesCanBeOpened(() -> {
                    attempts.incrementAndGet();
                    throw new IOException("Input/output error");
                }))
                .hasMessage("Input/output error");
        assertThat(attempts).hasValue(1);
    }
}
