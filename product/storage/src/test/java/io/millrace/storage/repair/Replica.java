package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestStore;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.partition.RelocatableLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.Utils;

/** One log in a simulated store of its own, with a clock that the test sets. */
final class Replica {
    static final TopicIdPartition ID = SimStore.partition(0);

    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final LogConfig config;
    private final SimStore sim;

    Replica(long seed, LogConfig config) throws IOException {
        this.config = config;
        sim = new SimStore(seed, () -> Instant.ofEpochMilli(nowMs.get()), "/a/data");
        sim.restart(store -> store.withConfigs(_ -> Optional.of(config)));
    }

    SimStore sim() {
        return sim;
    }

    PartitionLog log() {
        return sim.log(ID, config);
    }

    /** Appends and commits a batch as a follower does. */
    void append(ByteBuffer batch, int epoch) {
        ByteBuffer copy =
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        RecordBatchFormat.assign(copy, 0, log().end().offset(), epoch);
        assertThat(sim.append(log(), copy, Origin.REPLICATION)).isInstanceOf(AppendOutcome.Appended.class);
        log().committed(log().end().offset());
    }

    void checkpoint() {
        for (int i = 0; i < 2; i++) {
            log();
            sim.store().checkpoint();
            sim.runWorkers();
        }
    }

    void pass(Duration time) {
        nowMs.addAndGet(time.toMillis());
        sim.store().tick();
        sim.runWorkers();
    }

    void compact() {
        checkpoint();
        sim.store().clean();
        sim.runWorkers();
    }

    /** A batch in a file. */
    record Place(Path file, int position, int size) {}

    /** Returns the first batch at or behind an offset. */
    Place place(long offset) {
        LogSlice slice = log().read(offset, 1, log().end(), true);
        int position = (int) slice.position();
        ByteBuffer batch = TestStore.bytes(slice);
        var segments = ((RelocatableLog) log()).current().state().segments();
        return new Place(
                segments.get(segments.floor(RecordBatchFormat.baseOffset(batch, 0)))
                        .log()
                        .path(),
                position,
                batch.limit());
    }

    /** Flips a bit in the last byte of each batch. */
    void flip(long... offsets) throws IOException {
        for (Place place : LongStream.of(offsets).mapToObj(this::place).toList()) {
            sim.disk().flipBit(place.file(), place.position() + place.size() - 1, 3);
        }
    }

    void zero(Place place) throws IOException {
        byte[] bytes = Utils.toArray(CheckedFile.readAll(sim.disk(), place.file()));
        for (int at = place.position(); at < place.position() + place.size(); at++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                if ((bytes[at] >> bit & 1) != 0) {
                    sim.disk().flipBit(place.file(), at, bit);
                }
            }
        }
    }

    /** Checks the log, and returns its damage as "first-last". */
    List<String> damage() {
        log();
        return await(sim.store().checks().check(ID, 0, Long.MAX_VALUE)).stream()
                .map(range -> range.firstOffset() + "-" + range.lastOffset())
                .toList();
    }

    CompletableFuture<LogRepairs.Outcome> startRepair(Replica source, boolean mayMerge) {
        source.log();
        return sim.store()
                .repairs()
                .repair(
                        ID,
                        (from, to) -> CompletableFuture.completedFuture(
                                source.await(source.sim.store().repairs().copy(ID, from, to))),
                        mayMerge);
    }

    LogRepairs.Outcome repairFrom(Replica source) {
        damage();
        LogRepairs.Outcome outcome = await(startRepair(source, true));
        finish();
        return outcome;
    }

    LogRepairs.Loss giveUp(long first, long last) {
        return giveUp(first, last, false);
    }

    LogRepairs.Loss giveUp(long first, long last, boolean mayAbort) {
        damage();
        LogRepairs.Loss outcome = await(sim.store().repairs().giveUp(ID, first, last, mayAbort));
        finish();
        return outcome;
    }

    private void finish() {
        if (log().damage().isEmpty()) {
            await(sim.store().repairs().finish(ID).thenApply(_ -> ID));
        }
    }

    <T> T await(CompletableFuture<T> result) {
        sim.runWorkers();
        assertThat(result).isDone();
        return result.join();
    }

    List<String> files(String suffix) throws IOException {
        return sim.disk().list(Path.of("/a/data/topics/t-0")).stream()
                .filter(name -> name.endsWith(suffix))
                .toList();
    }

    ByteBuffer bytesBefore(LogPosition limit) {
        List<ByteBuffer> slices = new ArrayList<>();
        for (long next = log().logStartOffset();
                next < limit.offset();
                next = Batches.nextOffset(slices.getLast().duplicate())) {
            slices.add(TestStore.bytes(log().read(next, 1 << 20, limit, true)));
        }
        return Batches.joined(slices.toArray(ByteBuffer[]::new));
    }

    ByteBuffer bytes() {
        return bytesBefore(log().end());
    }

    /** Returns "key=value" of the records that a consumer with read_committed gets. Like that, it needs the markers. */
    List<String> committed() {
        LogPosition stable = log().stableBefore(log().end());
        List<AbortedRecords> upcoming = new ArrayList<>(log().abortedTransactions(0, stable.offset()));
        Set<Long> aborting = new HashSet<>();
        List<String> seen = new ArrayList<>();
        for (ByteBuffer batch : CopyParts.checkedBatches(bytesBefore(stable))) {
            upcoming.stream()
                    .filter(each -> each.firstOffset() <= RecordBatchFormat.lastOffset(batch, 0))
                    .forEach(each -> aborting.add(each.producerId()));
            upcoming.removeIf(each -> each.firstOffset() <= RecordBatchFormat.lastOffset(batch, 0));
            long producerId = RecordBatchFormat.producerId(batch, 0);
            if (RecordBatchFormat.isControl(batch, 0)) {
                TransactionMarker marker = TransactionMarker.read(batch, 0);
                if (marker != null && !marker.commit()) {
                    aborting.remove(producerId);
                }
            } else if (!aborting.contains(producerId)) {
                seen.addAll(Batches.committed(batch, List.of()));
            }
        }
        return seen;
    }

    static ByteBuffer transactional(long producerId, int sequence, String key, String value) {
        return Batches.keyedTransactional(
                Compression.NONE, producerId, sequence, List.of(new Batches.Keyed(0, 1_000_000, key, value)));
    }
}
