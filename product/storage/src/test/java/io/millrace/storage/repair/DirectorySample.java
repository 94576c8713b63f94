package io.millrace.storage.repair;

import io.millrace.storage.Batches;
import io.millrace.storage.CheckConfig;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.compact.CompactionStore;
import io.millrace.storage.directory.LogDirGeneration;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The files of a log directory with every kind of content, and the earlier versions of each file. */
final class DirectorySample {
    private static final Path DATA = Path.of("/a/data");

    /** Longer files continue with preallocated zeros, which would only make the cases slow. */
    private static final int USED_BYTES_MAX = 16 << 10;

    private final LogConfig config;
    private final Replica writer;
    private final Map<Path, List<ByteBuffer>> versions = new TreeMap<>();
    private final Map<Path, ByteBuffer> files;
    private int transactions;

    DirectorySample(boolean compacted, boolean killed) throws IOException {
        config = compacted
                ? CompactionStore.compacted(1_500, LogConfig.Compaction.DEFAULTS)
                : TestConfigs.segmentBytes(1_500);
        writer = new Replica(1, config);
        writer.sim().store().checks().reconfigure(new CheckConfig(1_000, 1 << 30));
        writeTransactions(8, 0);
        new LogDirGeneration(1, false).write(writer.sim().disk(), DATA.resolve("topics/t-0"));
        truncate();
        for (int epoch = 2; epoch < 5; epoch++) {
            writeTransactions(7, epoch);
            writer.compact();
            await(writer.log().advanceStart(epoch * 6L));
            writer.pass(Duration.ofMinutes(1));
        }
        writeTransactions(6, 5);
        if (killed) {
            writeToJournal();
        } else {
            writer.sim().store().close();
        }
        files = snapshot();
    }

    private void writeTransactions(int count, int epoch) throws IOException {
        for (int i = 0; i < count; i++) {
            int number = transactions++;
            writer.append(Replica.transactional(7, number, "key" + number % 5, "value" + number), epoch);
            writer.append(Batches.keyed(1_000_000L + number, "only" + number, "v".repeat(30)), epoch);
            writer.append(Batches.marker(7, 0, number % 3 == 0, 1_000_000), epoch);
            writer.checkpoint();
            snapshot();
        }
    }

    private void truncate() throws IOException {
        long end = writer.log().end().offset();
        writer.append(Batches.keyed(1_000_000, "key0", "truncated"), 1);
        writer.checkpoint();
        snapshot();
        writer.sim().disk().onRename(this::remember);
        await(writer.log().truncate(end));
    }

    /** The journal is used when several logs wait for a flush. */
    private void writeToJournal() {
        List<PartitionLog> logs = List.of(writer.log(), writer.sim().log(1, config));
        for (int i = 0; i < 5; i++) {
            for (PartitionLog log : logs) {
                log.append(
                        LogAppend.of(Batches.keyed(1_000_000, "late" + i, "v"), 5, LogAppend.Origin.CLIENT, _ -> {}));
            }
            writer.sim().runWorkers();
        }
        writer.checkpoint();
    }

    private void await(CompletableFuture<?> change) throws IOException {
        writer.await(change);
        snapshot();
    }

    private Map<Path, ByteBuffer> snapshot() throws IOException {
        SimDisk disk = writer.sim().disk();
        Map<Path, ByteBuffer> found = new TreeMap<>();
        Deque<Path> open = new ArrayDeque<>(List.of(DATA));
        while (!open.isEmpty()) {
            Path path = open.remove();
            if (disk.isDirectory(path)) {
                disk.list(path).forEach(name -> open.add(path.resolve(name)));
            } else {
                found.put(path, remember(path));
            }
        }
        return found;
    }

    private ByteBuffer remember(Path file) {
        try {
            ByteBuffer bytes = CheckedFile.readAll(writer.sim().disk(), file);
            bytes.limit(Math.min(bytes.limit(), USED_BYTES_MAX));
            List<ByteBuffer> known = versions.computeIfAbsent(file, _ -> new ArrayList<>());
            if (!known.contains(bytes)) {
                known.add(bytes);
            }
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Map<Path, ByteBuffer> files() {
        return files;
    }

    /** Includes the files that are gone, the oldest version first. */
    Map<Path, List<ByteBuffer>> versions() {
        return versions;
    }

    Replica start(Map<Path, ByteBuffer> contents) throws IOException {
        SimDisk disk = new SimDisk(() -> 0, new Random(1));
        for (Map.Entry<Path, ByteBuffer> file : contents.entrySet()) {
            disk.createDirectories(file.getKey().resolveSibling(""));
            CheckedFile.replace(disk, file.getKey(), file.getValue().duplicate());
        }
        Replica replica = new Replica(1, config);
        replica.sim().startOn(disk);
        return replica;
    }
}
