package io.millrace.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/** Identifies the time since this machine was started. */
public final class BootId {
    private BootId() {}

    /** Empty if the operating system has no such id. */
    public static Optional<UUID> read() {
        try {
            return Optional.of(UUID.fromString(
                    Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).trim()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
