package io.millrace.storage;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.store.DiskLogStore;
import io.millrace.storage.store.LogDirectories;
import io.millrace.storage.verification.Verification;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** A store on a real directory. The static methods append to logs and read from them. */
public final class TestStore implements AutoCloseable {
    public static final TopicIdPartition EVENTS = new TopicIdPartition(new Uuid(7, 7), 0, "events");

    private final DiskLogStore store;

    public TestStore(Path directory) {
        this(LogStoreConfig.of(directory));
    }

    public TestStore(LogStoreConfig config) {
        try {
            store = (DiskLogStore) LogDirectories.open(config, PreviousLogDirs.NONE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public DiskLogStore store() {
        return store;
    }

    public static LogStoreConfig withOpenFiles(Path directory, OpenFileLimits limits) {
        LogStoreConfig config = LogStoreConfig.of(directory);
        return new LogStoreConfig(
                config.directories(),
                config.clock(),
                config.configs(),
                config.retentionCheckIntervalMs(),
                config.checkpointIntervalMs(),
                config.checkpointBytes(),
                config.producerIdExpirationMs(),
                config.producers(),
                config.segments(),
                limits,
                config.journal(),
                config.reserveBytes(),
                config.preallocates(),
                config.cleaner());
    }

    /** Opens the log of {@link #EVENTS}. */
    public PartitionLog log() {
        return log(LogConfig.DEFAULTS);
    }

    public PartitionLog log(LogConfig config) {
        return store.open(EVENTS, config).join();
    }

    public static AppendOutcome append(PartitionLog log, ByteBuffer batches) {
        return append(log, batches, 0, Origin.CLIENT);
    }

    /** Appends batches, with a confirmed verification if they start a transaction. */
    public static AppendOutcome append(PartitionLog log, ByteBuffer batches, int leaderEpoch, Origin origin) {
        CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
        log.append(LogAppend.of(batches, leaderEpoch, origin, verified(log, batches), outcome::complete));
        return outcome.join();
    }

    /** Returns a verification as the transaction coordinator would confirm it, if a batch needs one. */
    public static TransactionVerificationState verified(PartitionLog log, ByteBuffer batch) {
        if (batch.remaining() < RecordBatchFormat.HEADER_SIZE
                || RecordBatchFormat.isControl(batch, 0)
                || !RecordBatchFormat.isTransactional(batch, 0)) {
            return TransactionVerificationState.NONE;
        }
        Verification verification = log.verifications()
                .begin(
                        RecordBatchFormat.producerId(batch, 0),
                        RecordBatchFormat.producerEpoch(batch, 0),
                        RecordBatchFormat.baseSequence(batch, 0),
                        false);
        return verification == null
                ? TransactionVerificationState.NONE
                : TransactionVerificationState.verified(verification);
    }

    /** Returns the values of all records from an offset on. */
    public static List<String> values(PartitionLog log, long from) {
        return read(log, from).stream().map(Batches.Seen::value).toList();
    }

    /** Reads all records from an offset on, with one read for each segment. */
    public static List<Batches.Seen> read(PartitionLog log, long from) {
        List<Batches.Seen> seen = new ArrayList<>();
        long next = from;
        while (next < log.end().offset()) {
            List<Batches.Seen> more = Batches.records(bytes(log.read(next, 1 << 20, log.end(), true)));
            for (Batches.Seen record : more) {
                if (record.offset() >= next) {
                    seen.add(record);
                }
            }
            next = more.getLast().offset() + 1;
        }
        return seen;
    }

    /** Copies a slice and releases it. */
    public static ByteBuffer bytes(LogSlice slice) {
        try {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            if (!slice.isEmpty()) {
                slice.copyTo(bytes, 0);
            }
            return bytes.flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            slice.release();
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
