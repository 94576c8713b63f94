package io.millrace.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** The time of day of brokers that run under libfaketime. Their monotonic clock is not changed. */
public final class ShiftedClock {
    private final Path file;

    /** Starts with the right time. */
    public ShiftedClock(Path file) throws IOException {
        Prerequisite.command("faketime");
        this.file = file;
        set("+0");
    }

    /** The dynamic linker expands $LIB. */
    public Host host() {
        return new Host(
                Host.LOCAL.address(),
                List.of(
                        "env",
                        "LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1",
                        "FAKETIME_TIMESTAMP_FILE=" + file,
                        "FAKETIME_CACHE_DURATION=1",
                        "FAKETIME_DONT_FAKE_MONOTONIC=1",
                        "FAKETIME_FORCE_MONOTONIC_FIX=0",
                        "NO_FAKE_STAT=1"));
    }

    /** @param offset such as {@code +7h} or {@code -10y}. Running brokers see it within a second */
    public void set(String offset) throws IOException {
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".next"), offset + "\n");
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
