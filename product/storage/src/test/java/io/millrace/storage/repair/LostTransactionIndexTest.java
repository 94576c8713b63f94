package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.Batches;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the list of segments shows that a sealed segment had aborted transactions, so a power failure must not remove it. */
class LostTransactionIndexTest {
    private static final Path INDEX = SegmentName.path(Path.of("/a/data/topics/t-0"), 0, SegmentName.TXN_INDEX);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rebuildsTheIndexOfASealedSegmentAfterAPowerFailure(boolean isEmptied) throws IOException {
        for (long seed = 0; seed < 10; seed++) {
            Replica replica = new Replica(seed, TestConfigs.segmentBytes(1024));
            replica.append(Batches.transactional(7, 0, "aborted"), 1);
            replica.append(Batches.marker(7, 0, false), 1);
            for (int i = 0; i < 40; i++) {
                replica.append(Batches.batch(1, "later"), 1);
                replica.checkpoint();
            }
            replica.sim().losePower();

            if (isEmptied) {
                replica.sim().disk().replace(INDEX, new byte[0]);
            } else {
                replica.sim().disk().lose(INDEX);
            }
            replica.sim().kill();

            assertThat(replica.log().abortedTransactions(0, 2))
                    .as("seed %d", seed)
                    .containsExactly(new AbortedRecords(7, 0, 1, 2));
        }
    }
}
