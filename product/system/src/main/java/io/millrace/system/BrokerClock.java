package io.millrace.system;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/** The time of day, the time by which data expires, and the time for durations. All three are equal for a clock that never jumps. */
public interface BrokerClock extends InstantSource {
    /** The clocks of this machine. */
    BrokerClock SYSTEM = new BrokerClock() {
        private final long startMs = System.currentTimeMillis();
        private final long startNanos = System.nanoTime();

        @Override
        public Instant instant() {
            return Instant.now();
        }

        @Override
        public long millis() {
            return System.currentTimeMillis();
        }

        @Override
        public long steadyMs() {
            return startMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        }
    };

    /** The time of day for decisions that delete for good. It follows a large jump forward only after a wait. */
    default long expiryMs() {
        return millis();
    }

    /** The time of the machine, whether it is right or not. */
    default long machineMs() {
        return millis();
    }

    /** Monotonic time for durations within this process. It is far above 0, which can therefore stand for "long ago". */
    default long steadyMs() {
        return millis();
    }
}
