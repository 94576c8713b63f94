package io.millrace.insight.activity;

import io.millrace.api.report.ActivityRows.ChangeRow;
import io.millrace.broker.audit.ChangeSink;
import io.millrace.metadata.move.MoveKind;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.security.acl.ClientAccess;
import io.millrace.system.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the latest changes that this broker has recorded, as JSON lines in {@code changes.log} and its predecessor
 * {@code changes.log.1}. The files are not flushed, and damaged lines are skipped: no state depends on them. Safe for any
 * thread; {@link #add} never blocks.
 */
public final class ChangeHistory implements ChangeSink {
    public static final String FILE = "changes.log";

    private static final Logger LOG = LoggerFactory.getLogger(ChangeHistory.class);
    static final int FILE_BYTES_MAX = 1 << 20;
    private static final int PENDING_MAX = 10_000;
    private static final int TEXT_CHARS_MAX = 300;

    private final Path file;
    private final Path olderFile;
    private final Queue<ChangeRow> pending = new LinkedBlockingQueue<>(PENDING_MAX);
    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private boolean failing;

    ChangeHistory(Path directory) {
        file = directory.resolve(FILE);
        olderFile = directory.resolve(FILE + ".1");
        // Prometheus sees the first increase of a counter only if it has seen its zero.
        for (String kind : List.of("topic", "group", "broker", "user", "acl", "quota")) {
            counts.put(kind, 0L);
        }
        for (MoveKind kind : MoveKind.values()) {
            counts.put(kind.label(), 0L);
        }
    }

    /** Records and counts a change. */
    public void add(ChangeRow row) {
        counts.merge(row.kind(), 1L, Long::sum);
        addUncounted(row);
    }

    @Override
    public void changed(ClientAccess client, String kind, String name, String change) {
        if (client.isBroker()) {
            add(ObservedChanges.row(kind, name, change));
            return;
        }
        add(new ChangeRow(
                System.currentTimeMillis(),
                kind,
                name,
                change,
                client.principal().toString(),
                client.clientId(),
                client.host()));
    }

    /** Records a change of a topic that no client has requested. */
    public void addForTopic(String topic, String change) {
        add(ObservedChanges.row("topic", topic, change));
    }

    void addUncounted(ChangeRow row) {
        ChangeRow bounded = new ChangeRow(
                row.timeMs(),
                row.kind(),
                cut(row.name()),
                cut(row.change()),
                cut(row.principal()),
                cut(row.clientId()),
                row.address());
        while (!pending.offer(bounded)) {
            pending.poll();
        }
    }

    private static String cut(String text) {
        return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "...";
    }

    /** Returns the number of changes since startup, by kind. */
    public Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    /** Appends the pending changes to the file. They stay pending if it cannot be opened. */
    synchronized void write() {
        try {
            while (!pending.isEmpty()) {
                if (Files.exists(file) && Files.size(file) >= FILE_BYTES_MAX) {
                    Files.move(file, olderFile, StandardCopyOption.REPLACE_EXISTING);
                }
                fillFile();
            }
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn("Cannot write {}, so 'millrace cluster changes' may miss changes: {}", file, e.toString());
            }
            failing = true;
        }
    }

    private void fillFile() throws IOException {
        if (!Files.exists(file)) {
            Files.createFile(file, PrivateFiles.file(file));
        }
        try (OutputStream out = new BufferedOutputStream(
                Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
            long size = Files.size(file);
            ChangeRow row;
            while (size < FILE_BYTES_MAX && (row = pending.poll()) != null) {
                // The newline comes first, to end a line that a crash has left incomplete.
                byte[] line = ('\n' + RecordJson.write(row)).getBytes(StandardCharsets.UTF_8);
                out.write(line);
                size += line.length;
            }
        }
    }

    /** Returns the changes from a time on, newest first. */
    synchronized List<ChangeRow> since(long timeMs) throws IOException {
        List<ChangeRow> rows = new ArrayList<>();
        for (Path each : List.of(olderFile, file)) {
            if (Files.exists(each)) {
                new String(Files.readAllBytes(each), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> !line.isEmpty())
                        .forEach(line -> parse(line).ifPresent(rows::add));
            }
        }
        rows.addAll(pending);
        rows.removeIf(row -> row.timeMs() < timeMs);
        return rows.reversed();
    }

    private Optional<ChangeRow> parse(String line) {
        try {
            return Optional.of(RecordJson.read(ChangeRow.class, line));
        } catch (IllegalArgumentException e) {
            LOG.debug("Skipped a damaged line of {}", file, e);
            return Optional.empty();
        }
    }
}
