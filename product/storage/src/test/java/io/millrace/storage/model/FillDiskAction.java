package io.millrace.storage.model;

import io.millrace.storage.sim.SimDisk;

/** Leaves little space on the volumes, or frees them again. */
final class FillDiskAction implements ModelAction {
    @Override
    public void on(ModelRun run) {
        SimDisk disk = run.disk();
        for (String volume : new String[] {"a", "b"}) {
            boolean full = run.random.nextInt(3) > 0;
            disk.capacity(volume, full ? disk.usedBytes(volume) + run.random.nextInt(3_000) : Long.MAX_VALUE);
        }
        run.store().tick();
    }
}
