package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.segment.CleanedSegment;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A replica has truncated records and replaced them. Then older copies of its files come back. Each segment has 8 offsets, and each
 * leader epoch 6.
 */
class ReturnedRecordsTest {
    private static final LogConfig CONFIG = TestConfigs.segmentBytes(2048);
    private static final Path LOG = Path.of("/a/data/topics/t-0");
    private static final int END = 28;
    private static final int NEW_EPOCH = 9;

    private final Replica replica = new Replica(1, CONFIG);
    private final Replica leader = new Replica(2, CONFIG);
    private final SimStore sim = replica.sim();
    private final Map<Path, byte[]> older;

    /** The records from one offset to another are replaced by batches of a size. */
    record Replacement(int from, int end, int batchBytes) {}

    ReturnedRecordsTest() throws IOException {
        for (int i = 0; i < END; i++) {
            replica.append(Batches.sized(i, 257), i / 6);
            leader.append(Batches.sized(i, 257), i / 6);
        }
        sim.restart();
        replica.checkpoint();
        older = sim.disk().contents();
    }

    static Stream<Replacement> replacements() {
        return Stream.of(0, 8, 12, 16, 24, 26)
                .flatMap(from -> Stream.of(1, 2, 4, 6, 12)
                        .flatMap(count -> Stream.of(257, 200).map(size -> new Replacement(from, from + count, size))));
    }

    @ParameterizedTest
    @MethodSource("replacements")
    void takesTheEpochsOfAnOlderDirectoryFromItsRecords(Replacement replacement) throws IOException {
        replace(replacement, replacement.end());
        sim.restart();
        returnDirectory();

        assertThat(replica.log().latestEpoch()).contains((END - 1) / 6);
        assertThat(replica.log().committed()).isLessThanOrEqualTo(replacement.from());
        assertThat(replica.log().lostEndOffset()).isEqualTo(replacement.end() > END ? replacement.end() : -1);
        assertEndsWithTheRecordsOfTheLeader();
    }

    @ParameterizedTest
    @MethodSource("replacements")
    void findsOlderSegmentsAmongCurrentFiles(Replacement replacement) throws IOException {
        replace(replacement, replacement.end());
        sim.restart();
        returnFiles(file ->
                sim.disk().contents().containsKey(file) && file.toString().endsWith(SegmentName.LOG));
        sim.kill();

        assertEndsWithTheRecordsOfTheLeader();
    }

    @ParameterizedTest
    @MethodSource("replacements")
    void writesNoJournalBehindReturnedRecords(Replacement replacement) throws IOException {
        replace(replacement, replacement.from() + 1);
        returnDirectory();

        assertEndsWithTheRecordsOfTheLeader();
    }

    @ParameterizedTest
    @MethodSource("replacements")
    void writesNoJournalOverReturnedRecords(Replacement replacement) throws IOException {
        replace(replacement, replacement.from());
        returnDirectory();

        assertEndsWithTheRecordsOfTheLeader();
    }

    @ParameterizedTest
    @CsvSource({"4, 257", "12, 257", "15, 257", "4, 200", "12, 200", "15, 200", "16, 200", "12, 400"})
    void findsOlderFilesThatAreCopiedOverCurrentOnes(int from, int batchBytes) throws IOException {
        replace(new Replacement(from, 50, batchBytes), 50);
        sim.restart();
        returnFiles(_ -> true);
        sim.kill();

        assertEndsWithTheRecordsOfTheLeader();
    }

    @Test
    void findsAnOlderSegmentInTheMiddleOfAnEpoch() throws IOException {
        replace(new Replacement(8, 50, 257), 50);
        sim.restart();
        returnFiles(SegmentName.path(LOG, 16, SegmentName.LOG)::equals);
        sim.kill();

        assertEndsWithTheRecordsOfTheLeader();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 20", "4, 0"})
    void keepsSegmentsThatWereWrittenWithFallingEpochs(int before, int after) throws IOException {
        for (int i = 0; i < before + 20 + after; i++) {
            replica.append(Batches.sized(i, 257), i < before || i >= before + 20 ? (END - 1) / 6 : 1);
        }
        replica.checkpoint();
        ByteBuffer written = replica.bytes();
        sim.restart();

        assertThat(replica.log().damage()).isEmpty();
        assertThat(replica.bytes()).isEqualTo(written);
    }

    @Test
    void checkFindsAnOlderSegmentOfAnOpenLog() throws IOException {
        replace(new Replacement(16, 30, 257), 30);
        returnFiles(SegmentName.path(LOG, 16, SegmentName.LOG)::equals);

        assertThat(replica.damage()).containsExactly("16-23");
    }

    @Test
    void checkAcceptsEpochsThatWereWrittenInFallingOrder() {
        for (int i = END; i < END + 10; i++) {
            replica.append(Batches.sized(i, 257), 1);
        }

        assertThat(replica.damage()).isEmpty();
    }

    @Test
    void commitsNoReturnedRecordsAfterTheRecoveryPoint() throws IOException {
        replace(new Replacement(26, 30, 257), 30);
        sim.restart();
        returnFiles(SegmentName.path(LOG, 24, SegmentName.LOG)::equals);
        for (String suffix : CleanedSegment.SUFFIXES) {
            sim.disk().delete(SegmentName.path(LOG, 26, suffix));
        }
        sim.kill();

        assertThat(replica.log().end().offset()).isEqualTo(END);
        assertThat(replica.log().committed()).isLessThanOrEqualTo(26);
    }

    /** Changes both logs. The replica has the records from an offset on only in its segments and its journal. */
    private void replace(Replacement replacement, int checkpointed) {
        for (Replica each : List.of(leader, replica)) {
            each.await(each.log().truncate(replacement.from()));
            for (int i = replacement.from(); i < replacement.end(); i++) {
                if (i == checkpointed) {
                    each.checkpoint();
                    startJournal(each.sim());
                }
                each.append(Batches.sized(100 + i, replacement.batchBytes()), NEW_EPOCH);
            }
            if (checkpointed >= replacement.end()) {
                each.checkpoint();
            }
        }
    }

    /** The first round with small appends to two logs creates it. */
    private static void startJournal(SimStore store) {
        for (PartitionLog log : List.of(store.log(1, CONFIG), store.log(2, CONFIG))) {
            log.append(LogAppend.of(Batches.sized(0, 100), 0, Origin.REPLICATION, outcome -> {}));
        }
        store.runWorkers();
    }

    private void returnDirectory() throws IOException {
        for (String name : sim.disk().list(LOG)) {
            sim.disk().delete(LOG.resolve(name));
        }
        returnFiles(_ -> true);
        sim.kill();
    }

    private void returnFiles(Predicate<Path> which) throws IOException {
        for (Path file : older.keySet().stream()
                .filter(each -> each.startsWith(LOG))
                .filter(which)
                .toList()) {
            sim.disk().replace(file, Objects.requireNonNull(older.get(file)));
        }
    }

    /** Does what a follower does, without a check of the whole log: it truncates where the epochs differ, repairs and fetches. */
    private void assertEndsWithTheRecordsOfTheLeader() {
        for (long common = commonEnd(); common < replica.log().end().offset(); common = commonEnd()) {
            replica.await(replica.log().truncate(common));
        }
        if (!replica.log().damage().isEmpty()) {
            replica.repairFrom(leader);
        }
        for (ByteBuffer batch : CopyParts.checkedBatches(leader.bytes())) {
            if (RecordBatchFormat.baseOffset(batch, 0) >= replica.log().end().offset()) {
                replica.append(batch, RecordBatchFormat.leaderEpoch(batch, 0));
            }
        }
        assertThat(replica.bytes()).isEqualTo(leader.bytes());
        assertThat(replica.damage()).isEmpty();
    }

    private long commonEnd() {
        PartitionLog own = replica.log();
        return own.latestEpoch()
                .flatMap(epoch -> leader.log().endOf(epoch, NEW_EPOCH))
                .map(end -> Math.min(
                        end.endOffset(),
                        own.endOf(end.leaderEpoch(), NEW_EPOCH).orElseThrow().endOffset()))
                .orElse(own.end().offset());
    }
}
