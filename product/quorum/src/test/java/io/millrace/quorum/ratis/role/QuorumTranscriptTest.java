package io.millrace.quorum.ratis.role;

import io.millrace.system.transcript.TranscriptFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the decisions of the brokers of a metadata quorum with the transcripts in {@code src/test/resources/transcripts}. */
class QuorumTranscriptTest {
    static List<Path> transcripts() throws IOException {
        return TranscriptFiles.in("transcripts");
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void decidesAsInTranscript(Path file) throws IOException {
        TranscriptFiles.assertReplays(file, new QuorumTranscript()::run);
    }
}
