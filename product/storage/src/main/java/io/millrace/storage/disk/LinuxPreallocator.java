package io.millrace.storage.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Preallocates with fallocate(2). */
final class LinuxPreallocator implements Preallocator {
    private static final Logger LOG = LoggerFactory.getLogger(LinuxPreallocator.class);

    private static final int STEP_BYTES = 1 << 20;

    /** Copy-on-write file systems cannot use preallocated space well. */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    /** Links the C library at the first use and on a thread of its own, because no append should wait for that. */
    private static final class Linking {
        static final CompletableFuture<Optional<Libc>> RESULT = CompletableFuture.supplyAsync(
                Linking::link,
                task -> Thread.ofPlatform().daemon().name("libc-linker").start(task));

        private static Optional<Libc> link() {
            try {
                return Optional.of(new Libc());
            } catch (LinkageError | RuntimeException e) {
                LOG.warn(
                        "Segments are not preallocated, so appends can take longer: cannot call the C library: {}",
                        e.toString());
                return Optional.empty();
            }
        }
    }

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
        return libc().isPresent();
    }

    private static Optional<Libc> libc() {
        return Linking.RESULT.getNow(Optional.empty());
    }

    @Override
    public boolean isDiskCongested() {
        return WriteBackQueue.isLong(Path.of("/proc/meminfo"));
    }

    @Override
    public void extend(Path file, long from, long to) throws IOException {
        libc().orElseThrow().allocate(file, from, to - from);
    }
}
