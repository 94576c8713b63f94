package io.millrace.storage.log;

import static io.millrace.storage.log.ReaderOffsets.MEMORY_MS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AnonymousReadersTest {
    private final ReaderOffsets readers = new ReaderOffsets();

    @Test
    void remembersASlowReaderBesideAFastOneAndThenForgetsIt() {
        readers.fetchesAnonymously(5, 0);
        for (long nowMs = 1000; nowMs <= 2 * MEMORY_MS; nowMs += 1000) {
            assertThat(readers.lowest(nowMs - 1000)).isEqualTo(5);
            readers.fetchesAnonymously(nowMs, nowMs);
        }

        assertThat(readers.lowest(2 * MEMORY_MS)).isEqualTo(MEMORY_MS);
    }
}
