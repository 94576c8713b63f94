package io.millrace.storage.model;

import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * Deletes or truncates an offset or time index, or flips a bit in it. This must have no effect. Transaction indexes are not
 * damaged: only {@code sealed-segments} reveals that at once, and a crash or a full disk can leave a log without that file.
 */
final class DamageIndexAction implements ModelAction {
    @Override
    public void on(ModelRun run) {
        run.runWorkers();
        run.onRandomLog(model -> {
            try {
                damageOne(
                        run, ((RelocatableLog) run.log(model)).current().state().path());
            } catch (IOException e) {
                run.note("which has failed: " + e.getMessage());
            }
        });
    }

    private static void damageOne(ModelRun run, Path directory) throws IOException {
        SimDisk disk = run.disk();
        List<String> indexes = disk.exists(directory)
                ? disk.list(directory).stream()
                        .filter(name -> name.endsWith(".index") || name.endsWith(".timeindex"))
                        .toList()
                : List.of();
        if (!indexes.isEmpty()) {
            damage(disk, directory.resolve(indexes.get(run.random.nextInt(indexes.size()))), run.random);
        }
    }

    private static void damage(SimDisk disk, Path file, Random random) throws IOException {
        int size = (int) disk.size(file);
        switch (size == 0 ? 0 : random.nextInt(3)) {
            case 0 -> disk.delete(file);
            case 1 -> {
                try (FileChannel channel = disk.openToWrite(file)) {
                    channel.truncate(random.nextInt(size / 4 + 1) * 4L); // often between two entries
                }
            }
            default -> disk.flipBit(file, random.nextInt(size), random.nextInt(8));
        }
    }
}
