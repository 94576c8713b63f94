package io.millrace.storage.inspect;

import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and verifies the files of logs. It changes nothing and needs no lock, so a broker may be running. Runs on the calling
 * thread, and has no more than one batch in memory.
 */
public final class LogInspection {
    private static final int MAX_FINDINGS_PER_LOG = 10_000;

    private final Disk disk;
    private final LogPaths paths;

    private LogInspection(Disk disk, LogPaths paths) {
        this.disk = disk;
        this.paths = paths;
    }

    /**
     * Finds the logs at a path.
     *
     * @param path a log directory ({@code data}), a log ({@code data/topics/orders-0}), or a file of a log
     * @throws NoSuchFileException if the path does not exist
     * @throws NotALogException if there is no log
     */
    public static LogInspection of(Path path) throws IOException {
        return of(path, new FileDisk());
    }

    public static LogInspection of(Path path, Disk disk) throws IOException {
        return new LogInspection(disk, LogPaths.at(disk, path));
    }

    /** Whether the path is a single file. */
    public boolean isFile() {
        return paths.file().isPresent();
    }

    /**
     * Options of {@link #verify}.
     *
     * @param compacted whether offsets may be missing anywhere, not only where the broker has recorded a compaction
     * @param records whether to read the records too, not only the batches
     */
    public record CheckOptions(boolean compacted, boolean records) {}

    /** The amount of data that was verified, and the number of findings. */
    public record Extent(int logs, int segments, long batches, long bytes, long findings) {
        static final Extent NONE = new Extent(0, 0, 0, 0, 0);

        Extent plus(Extent more) {
            return new Extent(
                    logs + more.logs,
                    segments + more.segments,
                    batches + more.batches,
                    bytes + more.bytes,
                    findings + more.findings);
        }

        Extent with(long moreFindings) {
            return new Extent(logs, segments, batches, bytes, findings + moreFindings);
        }
    }

    /** Reports the contents of all files. */
    public void dump(LogDump.Selection selection, Consumer<LogItem> output) throws IOException {
        LogDump dump = new LogDump(disk, selection, output);
        if (paths.file().isPresent()) {
            dump.file(paths.file().get());
            return;
        }
        for (Path log : paths.logs()) {
            dump.log(log);
        }
        if (paths.logs().size() != 1 && paths.logDirectory().isPresent()) {
            dump.checkpoint(paths.logDirectory().get().resolve(Volume.CHECKPOINT));
        }
    }

    /** Returns a reader for the end of the log, or nothing unless the path has exactly one log. */
    public Optional<LogFollower> follower(boolean records, Consumer<LogItem> output) {
        LogDump dump = new LogDump(disk, new LogDump.Selection(records, 0, Long.MAX_VALUE), output);
        return paths.logs().size() == 1
                ? Optional.of(new LogFollower(disk, paths.logs().getFirst(), dump))
                : Optional.empty();
    }

    /** Verifies the logs, and reports each problem. */
    public Extent verify(CheckOptions options, Consumer<LogItem.Finding> output) throws IOException {
        Extent all = Extent.NONE;
        try {
            paths.known(disk);
        } catch (CorruptFileException e) {
            output.accept(new LogItem.Finding(
                    paths.logDirectory().orElse(Path.of("")).resolve(Volume.CHECKPOINT),
                    -1,
                    "the checkpoint is damaged: the broker checks all logs when it opens them"));
            all = all.with(1);
        }
        for (Path log : paths.logs()) {
            all = all.plus(verify(log, options, output));
        }
        return all;
    }

    /** Verifies a log again if there are findings: a running broker may have changed one file while another was read. */
    private Extent verify(Path log, CheckOptions options, Consumer<LogItem.Finding> output) throws IOException {
        List<LogItem.Finding> findings = new ArrayList<>();
        Extent extent = verifyOnce(log, options, findings);
        if (!findings.isEmpty()) {
            findings.clear();
            extent = verifyOnce(log, options, findings);
        }
        findings.forEach(output);
        return extent.with(findings.size());
    }

    private Extent verifyOnce(Path log, CheckOptions options, List<LogItem.Finding> findings) throws IOException {
        LogCheck check = new LogCheck(
                disk,
                log,
                known().get(LogNames.withoutNumber(String.valueOf(log.getFileName()))),
                options,
                (file, position, problem) -> {
                    if (findings.size() < MAX_FINDINGS_PER_LOG) {
                        findings.add(new LogItem.Finding(file, position, problem));
                    }
                });
        try {
            check.run();
        } catch (NoSuchFileException e) {
            if (disk.exists(log)) {
                throw e;
            }
            findings.clear(); // the log was deleted meanwhile
        }
        return check.extent();
    }

    private Map<String, LogPaths.Known> known() throws IOException {
        try {
            return paths.known(disk);
        } catch (CorruptFileException e) {
            return Map.of();
        }
    }
}
