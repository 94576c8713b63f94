package io.millrace.replication.follower;

import io.millrace.system.transcript.TranscriptFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the decisions of followers with the transcripts in {@code src/test/resources/transcripts/follower}. */
class FollowerTranscriptTest {
    static List<Path> transcripts() throws IOException {
        return TranscriptFiles.in("transcripts/follower");
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void decidesAsInTranscript(Path file) throws IOException {
        TranscriptFiles.assertReplays(file, new FollowerTranscript()::run);
    }
}
