package io.millrace.tables.maintenance;

import com.google.common.collect.Streams;
import io.millrace.tables.commit.TableCommits;
import io.millrace.tables.file.LiveFiles;
import io.millrace.tables.file.ParquetFiles;
import io.millrace.tables.file.TimePartitioning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFiles;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;

/**
 * Maintains a table between two batches of its writer, when no file of that writer waits for a commit.
 *
 * @param retentionMs negative to keep all rows
 * @param keepSnapshotsMs the time for which readers can use a snapshot that is no longer current
 */
public record TableMaintenance(TableCommits commits, ParquetFiles parquet, long retentionMs, long keepSnapshotsMs) {
    /** New rows wait meanwhile. */
    private static final long ROUND_BYTES_MAX = 128L << 20;

    private static final int ROUND_MERGES_MAX = 200;

    /**
     * Drops old partitions, merges small files and expires snapshots. Returns true if more files wait to be merged.
     *
     * @param nowMs a time that this machine and the cluster have both reached
     */
    public boolean tidy(long nowMs) {
        if (retentionMs >= 0) {
            dropBefore(nowMs - retentionMs);
        }
        boolean hasMore = merge();
        if (mayDelete()) {
            commits.commit(table -> table.expireSnapshots()
                    .expireOlderThan(MaintenancePlan.expiryMs(
                            Streams.stream(table.snapshots())
                                    .map(Snapshot::timestampMillis)
                                    .toList(),
                            nowMs,
                            keepSnapshotsMs))
                    .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE)
                    .cleanExpiredMetadata(commits.removesSchemas())
                    .commit());
        }
        return hasMore;
    }

    /** Iceberg's switch for a table whose files other tables share. */
    private boolean mayDelete() {
        return commits.current().propertyAsBoolean(TableProperties.GC_ENABLED, true);
    }

    private void dropBefore(long limitMs) {
        List<DataFile> old = new ArrayList<>();
        for (FileScanTask task : LiveFiles.of(commits.table())) {
            TimePartitioning partitioning = TimePartitioning.of(task.spec()).orElse(TimePartitioning.NONE);
            Integer period = partitioning == TimePartitioning.NONE
                    ? null
                    : task.file().partition().get(0, Integer.class);
            if (period != null && partitioning.endMs(period) <= limitMs) {
                old.add(task.file());
            }
        }
        if (!old.isEmpty()) {
            commits.rearrange(table -> {
                DeleteFiles deletion = table.newDelete();
                old.forEach(deletion::deleteFile);
                return deletion;
            });
        }
    }

    /** Leaves out the files in which another tool has deleted rows. A deletion meanwhile fails the commit. */
    private boolean merge() {
        TableMetadata base = commits.current();
        Map<String, List<DataFile>> byPartition = LiveFiles.of(commits.table()).stream()
                .filter(task -> task.deletes().isEmpty())
                .map(FileScanTask::file)
                .filter(file ->
                        file.format() == FileFormat.PARQUET && commits.files().contains(file.location()))
                .collect(Collectors.groupingBy(
                        file -> file.specId() + " " + base.spec(file.specId()).partitionToPath(file.partition())));
        List<DataFile> replaced = new ArrayList<>();
        List<DataFile> merged = new ArrayList<>();
        boolean hasMore = false;
        for (List<DataFile> files : byPartition.values()) {
            List<DataFile> sources = MaintenancePlan.merge(files, DataFile::fileSizeInBytes);
            if (sources.isEmpty()) {
                continue;
            }
            if (merged.size() >= ROUND_MERGES_MAX
                    || replaced.stream().mapToLong(DataFile::fileSizeInBytes).sum() >= ROUND_BYTES_MAX) {
                hasMore = true;
                break;
            }
            Optional<DataFile> file = parquet.merge(base, sources);
            if (file.isPresent()) {
                merged.add(file.get());
                replaced.addAll(sources);
                hasMore |= !MaintenancePlan.merge(
                                files.stream()
                                        .filter(each -> !sources.contains(each))
                                        .toList(),
                                DataFile::fileSizeInBytes)
                        .isEmpty();
            }
        }
        if (!merged.isEmpty()) {
            commits.rearrange(table -> {
                RewriteFiles rewrite = table.newRewrite()
                        .validateFromSnapshot(base.currentSnapshot().snapshotId());
                replaced.forEach(rewrite::deleteFile);
                merged.forEach(rewrite::addFile);
                return rewrite;
            });
        }
        return hasMore;
    }

    /**
     * Deletes the files of Millrace that no snapshot has. It lists them, commits, and only then decides. That commit proves that this process
     * is the writer, and it makes every commit fail that could still add a listed file. So no clock and no waiting time is involved.
     */
    public void sweep() {
        List<String> candidates = mayDelete() ? garbage(commits.files().listOwn(commits.current())) : List.of();
        if (!candidates.isEmpty()) {
            commits.rearrange(Table::newFastAppend);
            commits.files().delete(garbage(candidates));
        }
    }

    private List<String> garbage(List<String> keys) {
        TableMetadata table = commits.current();
        Set<String> used = new HashSet<>();
        used.add(Objects.toString(table.metadataFileLocation(), ""));
        table.previousFiles().forEach(previous -> used.add(previous.file()));
        for (Snapshot snapshot : table.snapshots()) {
            used.add(snapshot.manifestListLocation());
            for (ManifestFile manifest : snapshot.allManifests(commits.files())) {
                if (used.add(manifest.path()) && manifest.content() == ManifestContent.DATA) {
                    try (var paths = ManifestFiles.readPaths(manifest, commits.files(), table.specsById())) {
                        paths.forEach(used::add);
                    } catch (IOException e) {
                        throw new UncheckedIOException("Cannot read " + manifest.path() + ": " + e.getMessage(), e);
                    }
                }
            }
        }
        return MaintenancePlan.garbage(keys, used);
    }
}
