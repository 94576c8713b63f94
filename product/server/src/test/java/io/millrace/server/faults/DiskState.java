package io.millrace.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** The files below a directory at one moment, by their relative paths. */
record DiskState(SortedMap<String, ByteBuffer> files) {
    static final long SEED = Long.getLong("seed", 1);

    /** A state with one damaged file. The rank is random, and does not depend on the other cases. */
    record Case(String name, long rank, FileKind kind, String file, DiskState state) {}

    /** Reads until nothing changes in between. So the files of running brokers are those that a kill would leave. */
    static DiskState of(Path root) {
        return await().pollDelay(Duration.ZERO)
                .atMost(Ledger.TIMEOUT)
                .ignoreExceptionsMatching(
                        e -> e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)
                .until(() -> Optional.of(read(root)).filter(read(root)::equals), Optional::isPresent)
                .orElseThrow();
    }

    /** Waits until no file has changed for a time. */
    static DiskState whenQuiet(Path root, Duration time) {
        AtomicReference<DiskState> last = new AtomicReference<>(of(root));
        await().during(time).atMost(Ledger.TIMEOUT).until(() -> {
            DiskState now = of(root);
            return now.equals(last.getAndSet(now));
        });
        return of(root);
    }

    private static DiskState read(Path root) throws IOException {
        SortedMap<String, ByteBuffer> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(Files::isRegularFile)
                    .filter(each -> !each.toString().endsWith(".tmp"))
                    .toList()) {
                files.put(root.relativize(file).toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return new DiskState(files);
    }

    /** Replaces everything below the directory. */
    void writeTo(Path root) throws IOException {
        Utils.delete(root.toFile());
        for (Map.Entry<String, ByteBuffer> file : files.entrySet()) {
            Path path = root.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.write(path, Utils.toArray(file.getValue()));
        }
    }

    DiskState without(String prefix) {
        SortedMap<String, ByteBuffer> rest = new TreeMap<>(files);
        rest.keySet().removeIf(file -> file.startsWith(prefix));
        return new DiskState(rest);
    }

    /** Takes the files with a prefix from another state. */
    DiskState with(String prefix, DiskState other) {
        DiskState mixed = without(prefix);
        mixed.files.putAll(other.files.subMap(prefix, prefix + Character.MAX_VALUE));
        return mixed;
    }

    List<ByteBuffer> segments() {
        return files.entrySet().stream()
                .filter(file -> FileKind.of(file.getKey()).equals(Optional.of(FileKind.SEGMENT)))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Applies each fault to one file of each kind. {@code -Dfaults=REGEX} selects cases by their names. */
    List<Case> cases(String stop, DiskState older) {
        assertThat(files.keySet())
                .filteredOn(file -> FileKind.of(file).isEmpty())
                .as("files without a FileKind")
                .isEmpty();
        Map<FileKind, List<String>> byKind = files.keySet().stream()
                .collect(Collectors.groupingBy(
                        file -> FileKind.of(file).orElseThrow(), TreeMap::new, Collectors.toList()));
        List<Case> cases = new ArrayList<>();
        byKind.forEach((kind, names) -> {
            for (FileFault fault : FileFault.values()) {
                String name = stop + ' ' + kind + ' ' + fault;
                Random random = new Random(SEED + name.hashCode());
                String file = names.get(random.nextInt(names.size()));
                SortedMap<String, ByteBuffer> damaged = new TreeMap<>(files);
                damaged.computeIfPresent(
                        file,
                        (_, bytes) -> fault.apply(bytes, older.files.getOrDefault(file, bytes), random)
                                .orElse(null));
                if (!damaged.equals(files)
                        && Pattern.compile(System.getProperty("faults", ""))
                                .matcher(name)
                                .find()) {
                    cases.add(new Case(
                            name + ' ' + file + ", seed " + SEED,
                            new SplittableRandom(SEED + name.hashCode()).nextLong(),
                            kind,
                            file,
                            new DiskState(damaged)));
                }
            }
        });
        return cases;
    }

    /** Returns a sample of the cases after a clean stop and after a kill, or with {@code -Dfaults} all selected ones. */
    static Stream<Case> sample(DiskState stopped, DiskState killed, DiskState older, int size) {
        List<Case> cases = new ArrayList<>(stopped.cases("stopped", older));
        cases.addAll(killed.cases("killed", older));
        cases.sort(Comparator.comparingLong(Case::rank));
        return cases.stream().limit(System.getProperty("faults") == null ? size : cases.size());
    }
}
