package io.millrace.storage.sim;

import io.millrace.storage.disk.Preallocator;
import java.io.IOException;
import java.nio.file.Path;

/** Preallocates on a {@link SimDisk}, in steps that suit the small logs of tests. */
record SimPreallocator(SimDisk disk) implements Preallocator {
    @Override
    public int stepBytes() {
        return 128;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public boolean isDiskCongested() {
        return disk.isCongested();
    }

    @Override
    public void extend(Path file, long from, long to) throws IOException {
        disk.extend(file, to);
    }
}
