package io.millrace.storage.maintenance;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.log.ReturnedLogs;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The logs that the next round of maintenance deletes. Used by the maintenance thread. */
final class DeletedLogs {
    private final Disk disk;
    private final Volume volume;
    private final PendingDeletes deletes;
    private final List<MaintenanceTask.DeleteLog> tasks = new ArrayList<>();

    /** @param deletes deletes the renamed directories */
    DeletedLogs(Disk disk, Volume volume, PendingDeletes deletes) {
        this.disk = disk;
        this.volume = volume;
        this.deletes = deletes;
    }

    void add(MaintenanceTask.DeleteLog task) {
        tasks.add(task);
    }

    /**
     * Renames the directories of all logs, and then makes the names durable with one sync: a topic may have thousands of
     * partitions.
     */
    void rename() throws IOException {
        boolean renamed = false;
        for (MaintenanceTask.DeleteLog task : tasks) {
            renamed |= rename(task);
        }
        if (renamed) {
            disk.syncDirectory(volume.topics());
        }
    }

    /** Removes the renamed logs from the cleaner's checkpoint. On a full volume their files make room for it. */
    void forgetCompaction() throws IOException {
        tasks.stream()
                .filter(this::leavesDirectory)
                .forEach(task -> volume.cleanedOffsets().remove(task.partition()));
        try {
            volume.cleanedOffsets().save();
        } catch (IOException e) {
            if (!DiskFault.isDiskFull(e)) {
                throw e;
            }
            deletes.freeAll();
            volume.cleanedOffsets().save();
        }
    }

    /** False if only a future log is deleted, beside the partition's current one. */
    boolean leavesDirectory(MaintenanceTask.DeleteLog task) {
        return !task.isFutureLog() || !volume.has(task.partition());
    }

    private boolean rename(MaintenanceTask.DeleteLog task) throws IOException {
        if (!disk.exists(task.path())) {
            return false;
        }
        if (task.keptIn() != null) {
            ReturnedLogs.keep(volume, task.path(), task.keptIn());
            return true;
        }
        if (ReturnedLogs.keepIfOtherTopic(volume, task.partition(), task.path())) {
            return true;
        }
        Path renamed = volume.newDeletedPath(task.path());
        disk.rename(task.path(), renamed);
        deletes.add(renamed, volume.steadyMs() + task.delayMs());
        return true;
    }

    /** Completes the deletions. Their new names must be durable. */
    void complete() {
        List<MaintenanceTask.DeleteLog> done = takeAll();
        done.forEach(task -> volume.releasePath(task.path()));
        done.forEach(task -> task.done().complete(null));
    }

    List<MaintenanceTask.DeleteLog> takeAll() {
        List<MaintenanceTask.DeleteLog> taken = List.copyOf(tasks);
        tasks.clear();
        return taken;
    }
}
