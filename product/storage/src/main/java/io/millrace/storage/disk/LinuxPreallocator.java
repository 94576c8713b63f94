package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Preallocates with fallocate(2). */
final class LinuxPreallocator implements Preallocator {
    private static final int STEP_BYTES = 1 << 20;

    /** Copy-on-write file systems cannot use preallocated space well. */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    private LinuxPreallocator() {}

    /** Returns the preallocator for a file system, if it gains from one. */
    static Optional<Preallocator> of(String osName, String fileSystem) {
        return osName.equals("Linux") && FILE_SYSTEMS.contains(fileSystem)
                ? Optional.of(new LinuxPreallocator())
                : Optional.empty();
    }

    @Override
    public int stepBytes() {
        return STEP_BYTES;
    }

    @Override
    public boolean isReady() {
        return LinkedLibc.ifReady().isPresent();
    }

    @Override
    public boolean isDiskCongested() {
        return WriteBackQueue.isLong(Path.of("/proc/meminfo"));
    }

    @Override
    public void extend(Path file, long from, long to) throws IOException {
        LinkedLibc.ifReady().orElseThrow().allocate(file, from, to - from);
    }
}
