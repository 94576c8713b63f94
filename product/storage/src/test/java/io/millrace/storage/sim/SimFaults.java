package io.millrace.storage.sim;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Counts the operations of a disk, and decides which of them crash, fail or have no effect. */
final class SimFaults {
    static final int NEVER = Integer.MAX_VALUE;

    private final List<Counted> faults = new ArrayList<>();
    private Consumer<Path> onChange = _ -> {};
    private int changes;
    private int crashAt = NEVER;
    private int failAt = NEVER;

    private static final class Counted {
        private final SimFault fault;
        private int seen;

        Counted(SimFault fault) {
            this.fault = fault;
        }

        boolean applies(SimOp operation, Path path) {
            return fault.affects(operation, path) && ++seen >= fault.from();
        }
    }

    void add(SimFault fault) {
        faults.add(new Counted(fault));
    }

    void clear() {
        faults.clear();
        failAt = NEVER;
    }

    void onChange(Consumer<Path> listener) {
        onChange = listener;
    }

    void announce(Path changed) {
        onChange.accept(changed);
    }

    int changes() {
        return changes;
    }

    void crashAtChange(int fromNow) {
        crashAt = fromNow == NEVER ? NEVER : changes + fromNow;
    }

    boolean hasCrashed() {
        return changes >= crashAt;
    }

    void failAtChange(int fromNow) {
        failAt = changes + fromNow;
    }

    /** Counts a change. Returns false if it must have no effect but report success. */
    boolean change(SimOp operation, Path path) throws IOException {
        announce(path);
        if (++changes >= crashAt) {
            throw new SimulatedCrash();
        }
        if (changes >= failAt) {
            throw failure("Input/output error", operation, path);
        }
        return operate(operation, path);
    }

    /** As {@link #change}, for an operation that changes nothing. */
    boolean operate(SimOp operation, Path path) throws IOException {
        boolean done = true;
        for (Counted counted : faults) {
            if (counted.applies(operation, path)) {
                if (!counted.fault.lies()) {
                    throw failure(counted.fault.error(), operation, path);
                }
                done = false;
            }
        }
        return done;
    }

    private static IOException failure(String error, SimOp operation, Path path) {
        return new IOException(error + ": simulated, " + operation + " of " + path);
    }
}
