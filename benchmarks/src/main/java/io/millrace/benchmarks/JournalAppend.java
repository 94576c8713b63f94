package io.millrace.benchmarks;

import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.journal.JournalEntry;
import io.millrace.storage.journal.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the flush of many logs with 1 KB of new records each: writing them to the journal, and forcing that to disk.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class JournalAppend {
    private static final int NEW_BYTES = 1_024;
    private static final long FILE_BYTES = 8 << 20;

    @Param({"16", "100", "1000"})
    private int logs;

    private final ByteBuffer newRecords = ByteBuffer.allocateDirect(NEW_BYTES);
    private final ByteBuffer buffer = JournalFile.buffer();
    private JournalEntry[] entries = {};
    private @Nullable TemporaryDirectory temporary;
    private @Nullable JournalFile file;
    private long generation;

    @Setup
    public void createEntries() throws IOException {
        temporary = new TemporaryDirectory();
        Uuid id = Uuid.randomUuid();
        entries = new JournalEntry[logs];
        for (int i = 0; i < logs; i++) {
            entries[i] = new JournalEntry(
                    new TopicIdPartition(id, i, "some-topic"), 0, 4_096, 1_000, ByteBuffer.allocate(0));
        }
    }

    /** Writes the entries, without a flush. */
    @Benchmark
    public long written() throws IOException {
        JournalFile journal = file();
        add(journal);
        journal.writeFrame();
        return journal.size();
    }

    /** Also forces the data to disk. */
    @Benchmark
    public long forced() throws IOException {
        JournalFile journal = file();
        add(journal);
        journal.force();
        return journal.size();
    }

    private void add(JournalFile journal) throws IOException {
        for (JournalEntry entry : entries) {
            journal.add(entry, NEW_BYTES, (into, from) -> into.put(newRecords.duplicate()));
        }
    }

    /** Starts the file again when it is full, like the broker. */
    private JournalFile file() throws IOException {
        JournalFile open = file;
        if (open != null && open.size() < FILE_BYTES) {
            return open;
        }
        if (open != null) {
            open.close();
        }
        var _ = JournalFile.empty(new FileDisk(), path(), ++generation, FILE_BYTES, buffer);
        open = JournalFile.open(new FileDisk(), path(), buffer);
        file = open;
        return open;
    }

    private Path path() {
        if (temporary == null) {
            throw new IllegalStateException("The benchmark is not set up");
        }
        return temporary.path().resolve("journal");
    }

    @TearDown
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
        if (temporary != null) {
            temporary.close();
        }
    }
}
