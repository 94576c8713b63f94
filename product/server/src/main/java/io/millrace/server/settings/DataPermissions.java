package io.millrace.server.settings;

import io.millrace.insight.activity.ChangeHistory;
import io.millrace.remote.read.CacheFiles;
import io.millrace.storage.log.ReturnedLogs;
import io.millrace.storage.log.Volume;
import io.millrace.system.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the records and audit logs that earlier releases or copies have left readable for all users. An existing data directory itself stays
 * as it is: it can be a mount point that belongs to root, or a directory that has other uses.
 */
public final class DataPermissions {
    private static final Logger LOG = LoggerFactory.getLogger(DataPermissions.class);
    private static final List<String> WITH_RECORDS =
            List.of(Volume.TOPICS, Volume.JOURNAL, ReturnedLogs.DIRECTORY, CacheFiles.DIRECTORY);

    private DataPermissions() {}

    public static void restrict(List<Path> directories, Optional<AuditSettings> auditLog) throws IOException {
        for (Path directory : directories) {
            WITH_RECORDS.forEach(name -> close(directory.resolve(name)));
            closeWithPredecessors(directory.resolve(ChangeHistory.FILE));
        }
        if (auditLog.isPresent()) {
            AuditSettings audit = auditLog.get();
            closeWithPredecessors(audit.file());
            closeWithPredecessors(audit.changesFile());
        }
    }

    private static void closeWithPredecessors(Path file) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        if (!Files.isSymbolicLink(file)) { // as /dev/stdout is
            close(file);
        }
        if (Files.isDirectory(directory) && Files.isReadable(directory)) {
            String start = file.getFileName() + ".";
            try (Stream<Path> files = Files.list(directory)) {
                files.filter(each -> String.valueOf(each.getFileName()).startsWith(start))
                        .forEach(DataPermissions::close);
            }
        }
    }

    /** A failure does not stop the broker: some volumes of containers have fixed permissions, and no other users. */
    private static void close(Path path) {
        try {
            PrivateFiles.closeToOthers(path);
        } catch (IOException e) {
            LOG.warn("Other users may be able to read {}: {}. Run as its owner: chmod o= {}", path, e.toString(), path);
        }
    }
}
