package io.millrace.quorum.witness;

import io.millrace.metadata.clock.ClusterClock;
import io.millrace.metadata.clock.JumpGuard;
import io.millrace.system.BootId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The file {@code clock}, which reveals a jump of the clock while the broker was stopped. Thread-safe.
 *
 * <pre>
 * {@link WitnessFile} MRCLKWIT: the components of {@link JumpGuard} (5), boot id (2; zeros if the system has none)
 * </pre>
 */
public final class ClockWitness {
    private static final int VALUES = 7;
    private static final UUID NO_BOOT_ID = new UUID(0, 0);

    private final WitnessFile file;
    private final UUID bootId = BootId.read().orElse(NO_BOOT_ID);

    public ClockWitness(Path metaDirectory) {
        file = new WitnessFile(metaDirectory.resolve("clock"), "MRCLKWIT", "a jump of the clock");
    }

    /** Gives the saved state to the clock, if there is one. */
    public synchronized void resume(ClusterClock clock) throws IOException {
        file.read(VALUES)
                .ifPresent(in -> clock.resume(
                        new JumpGuard(in.get(), in.get(), in.get(), in.get(), in.get()),
                        new UUID(in.get(), in.get()).equals(bootId) && !bootId.equals(NO_BOOT_ID)));
    }

    public synchronized void save(JumpGuard guard) {
        file.raise(
                guard.trustedMs(),
                guard.steadyMs(),
                guard.awaitedMs(),
                guard.waitedMs(),
                guard.stoppedMs(),
                bootId.getMostSignificantBits(),
                bootId.getLeastSignificantBits());
    }
}
