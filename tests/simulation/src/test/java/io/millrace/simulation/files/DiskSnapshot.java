package io.millrace.simulation.files;

import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.storage.log.LogNames;
import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The files of a host at one moment, as in a snapshot of its file system. Deleted logs are left out: their names are random, which would
 * make runs differ.
 *
 * @param metadataEntries number of metadata entries that the host had
 */
record DiskSnapshot(NavigableMap<Path, byte[]> files, int metadataEntries) {
    static DiskSnapshot of(SimulatedHost host) {
        NavigableMap<Path, byte[]> files = host.disk().contents();
        files.keySet().forEach(FileKind::requireKnown);
        files.keySet().removeIf(file -> LogNames.isDeleted(directoryOf(file).toString()));
        return new DiskSnapshot(files, host.metadataEntries());
    }

    static Path directoryOf(Path file) {
        return Objects.requireNonNull(file.getParent());
    }

    Map<Path, List<Path>> byDirectory() {
        return files.keySet().stream()
                .collect(Collectors.groupingBy(DiskSnapshot::directoryOf, TreeMap::new, Collectors.toList()));
    }

    byte[] contentsOf(Path file) {
        return Objects.requireNonNull(files.get(file));
    }

    /** Replaces a directory with its state in this snapshot. */
    void restore(SimDisk disk, Path directory) throws IOException {
        disk.lose(directory);
        for (Path file : files.keySet()) {
            if (file.startsWith(directory)) {
                disk.replace(file, contentsOf(file));
            }
        }
    }
}
