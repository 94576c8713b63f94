package io.millrace.storage.maintenance;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.log.ReturnedLogs;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.MaintenanceTask.DeleteLog;
import io.millrace.storage.maintenance.MaintenanceTask.RenameLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The logs that the next round of maintenance renames. The checkpoint has an entry for both names while a directory is
 * renamed, and a start ignores the entry without a directory. Each step can be repeated after a lack of space. Used by
 * the maintenance thread.
 */
final class RenamedLogs {
    private final Disk disk;
    private final Volume volume;
    private final PendingCheckpoint checkpoint;
    private final List<RenameLog> tasks = new ArrayList<>();

    RenamedLogs(Disk disk, Volume volume, PendingCheckpoint checkpoint) {
        this.disk = disk;
        this.volume = volume;
        this.checkpoint = checkpoint;
    }

    void add(RenameLog task) throws IOException {
        Path path = volume.pathOf(task.from());
        ReturnedLogs.keepIfOtherTopic(volume, task.from(), path);
        if (!disk.exists(path) && checkpoint.get(task.from()).lostBehind(0).offset() > 0) {
            disk.createDirectories(path); // the disk has lost it, and the entry must get the new name
        }
        if (disk.exists(path)) {
            tasks.add(task);
        } else {
            checkpoint.remove(task.from());
            volume.releasePath(path);
            task.done().complete(Optional.empty());
        }
    }

    /** Replaces the tasks whose logs have been deleted meanwhile by deletions, which succeed on a full volume too. */
    List<DeleteLog> takeDeleted() {
        List<DeleteLog> deletions = new ArrayList<>();
        for (Iterator<RenameLog> each = tasks.iterator(); each.hasNext(); ) {
            RenameLog task = each.next();
            if (task.isDeleted().getAsBoolean()) {
                each.remove();
                DeleteLog from = DeleteLog.of(task.from(), volume.pathOf(task.from()), 0);
                DeleteLog to = DeleteLog.of(task.to(), volume.pathOf(task.to()), 0);
                deletions.addAll(List.of(from, to));
                var _ = CompletableFuture.allOf(from.done(), to.done()).whenComplete((_, failure) -> {
                    if (failure == null) {
                        task.done().complete(Optional.empty());
                    } else {
                        task.done().completeExceptionally(failure);
                    }
                });
            }
        }
        return deletions;
    }

    void renameAll() throws IOException {
        if (tasks.isEmpty()) {
            return;
        }
        List<RenameLog> open = tasks.stream()
                .filter(task -> disk.exists(volume.pathOf(task.from())))
                .toList();
        for (RenameLog task : open) {
            checkpoint.copy(task.from(), task.to());
            volume.cleanedOffsets().copy(task.from(), task.to());
        }
        save();
        for (RenameLog task : open) {
            if (task.changesId()) {
                PartitionMetadata.replace(
                        disk, volume.pathOf(task.from()), task.to().topicId());
            }
            disk.rename(volume.pathOf(task.from()), volume.pathOf(task.to()));
        }
        disk.syncDirectory(volume.topics());
        for (RenameLog task : tasks) {
            checkpoint.remove(task.from());
            if (task.changesId()) {
                volume.cleanedOffsets().remove(task.from());
            }
        }
        save(); // before another log can take an old name
        for (RenameLog task : takeAll()) {
            volume.releasePath(volume.pathOf(task.from()));
            task.done().complete(Optional.of(checkpoint.get(task.to())));
        }
    }

    private void save() throws IOException {
        if (checkpoint.isChanged()) {
            checkpoint.write();
        }
        volume.cleanedOffsets().save();
    }

    List<RenameLog> takeAll() {
        List<RenameLog> taken = List.copyOf(tasks);
        tasks.clear();
        return taken;
    }
}
