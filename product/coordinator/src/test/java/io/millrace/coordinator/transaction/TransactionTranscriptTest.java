package io.millrace.coordinator.transaction;

import io.millrace.system.transcript.TranscriptFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the decisions of the transaction coordinator with the transcripts in {@code src/test/resources/transcripts/transactions}. */
class TransactionTranscriptTest {
    static List<Path> transcripts() throws IOException {
        return TranscriptFiles.in("transcripts/transactions");
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void decidesAsInTranscript(Path file) throws IOException {
        TranscriptFiles.assertReplays(file, new TransactionTranscript()::run);
    }
}
