import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Compares ways to flush many changed log files: one {@code fdatasync} for each file, sequentially or in parallel; one
 * {@code syncfs} for the whole file system; or a copy of the new data in one journal file with one {@code fdatasync}.
 *
 * <pre>java FlushStrategies.java DIR [ROUNDS=30]</pre>
 *
 * <p>DIR is an empty directory on the disk to measure. Prints the median and 95th percentile of the time from the first
 * write until all data is durable. Writes a few GB, which it deletes.
 */
final class FlushStrategies {
    private static final int[] DIRTY_FILES = {1, 16, 100, 1000};
    private static final int[] APPEND_BYTES = {1 << 10, 16 << 10, 256 << 10};
    private static final long ROUND_BYTES_MAX = 64L << 20;
    private static final int PARALLEL_FLUSHES = 16;
    private static final int WARM_UP_ROUNDS = 3;

    private final Path directory;
    private final int rounds;

    private FlushStrategies(Path directory, int rounds) {
        this.directory = directory;
        this.rounds = rounds;
    }

    /** Makes the data durable that was appended to the files. */
    interface Flush {
        void run(List<FileChannel> dirty, ByteBuffer appended) throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        if (arguments.length < 1) {
            System.err.println("usage: java FlushStrategies.java DIR [ROUNDS=30]");
            System.exit(2);
        }
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 30;
        new FlushStrategies(Path.of(arguments[0]), rounds).run();
    }

    private void run() throws Exception {
        System.out.printf("%-14s %6s %8s %10s %10s%n", "strategy", "dirty", "bytes", "median ms", "p95 ms");
        for (int bytes : APPEND_BYTES) {
            for (int files : DIRTY_FILES) {
                if ((long) files * bytes <= ROUND_BYTES_MAX) {
                    compare(files, bytes);
                }
            }
        }
    }

    private void compare(int files, int bytes) throws Exception {
        measure("sequential", files, bytes, FlushStrategies::forceEach);
        try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_FLUSHES)) {
            measure("parallel", files, bytes, (dirty, _) -> forceInParallel(threads, dirty));
        }
        measure("syncfs", files, bytes, (_, _) -> syncFileSystem());
        Path file = directory.resolve("journal");
        try (FileChannel journal = open(file)) {
            measure("journal", files, bytes, (dirty, appended) -> {
                writeCopies(journal, dirty.size(), appended);
                journal.force(false);
            });
        }
        Files.delete(file);
    }

    private static void forceEach(List<FileChannel> dirty, ByteBuffer appended) throws IOException {
        for (FileChannel file : dirty) {
            file.force(false);
        }
    }

    private static void forceInParallel(ExecutorService threads, List<FileChannel> dirty) throws Exception {
        List<Future<?>> results = new ArrayList<>();
        for (int i = 0; i < PARALLEL_FLUSHES; i++) {
            int first = i;
            results.add(threads.submit(() -> {
                for (int at = first; at < dirty.size(); at += PARALLEL_FLUSHES) {
                    dirty.get(at).force(false);
                }
                return null;
            }));
        }
        for (Future<?> result : results) {
            result.get();
        }
    }

    private void syncFileSystem() throws Exception {
        Process sync = new ProcessBuilder("sync", "-f", directory.toString()).start();
        if (sync.waitFor() != 0) {
            throw new IOException("sync -f failed");
        }
    }

    private static void writeCopies(FileChannel file, int copies, ByteBuffer appended) throws IOException {
        ByteBuffer[] all = new ByteBuffer[copies];
        Arrays.setAll(all, _ -> appended.duplicate());
        long remaining = (long) copies * appended.remaining();
        while (remaining > 0) {
            remaining -= file.write(all);
        }
    }

    private void measure(String name, int files, int bytes, Flush flush) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        List<FileChannel> open = new ArrayList<>();
        for (int i = 0; i < files; i++) {
            open.add(open(data.resolve("log-" + i)));
        }
        ByteBuffer append = ByteBuffer.allocateDirect(bytes);
        double[] ms = new double[rounds];
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            long start = System.nanoTime();
            for (FileChannel file : open) {
                writeCopies(file, 1, append);
            }
            flush.run(open, append);
            if (round >= 0) {
                ms[round] = (System.nanoTime() - start) / 1e6;
            }
        }
        Arrays.sort(ms);
        System.out.printf("%-14s %6d %8d %10.2f %10.2f%n", name, files, bytes, ms[rounds / 2], ms[rounds * 95 / 100]);
        for (FileChannel file : open) {
            file.close();
        }
        remove(data);
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    private static void remove(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
