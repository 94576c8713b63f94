package io.millrace.cli.record;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/** Finds the open transactions at which a reader of committed records has to stop. */
public final class StableEnds {
    /** Most transactions end within this time, and the markers of those that have just ended arrive. */
    private static final int WAIT_MS = 2_000;

    private static final int CHECK_MS = 50;

    private StableEnds() {}

    /** Receives a sentence for the user about the records that are held back. */
    @FunctionalInterface
    public interface Listener {
        void heldBack(String notice);
    }

    /** Waits a moment for the transactions before the wanted ends. Returns those ends, or the last stable offsets where they are lower. */
    static Map<TopicPartition, Long> await(
            Consumer<?, ?> committed, Map<TopicPartition, Long> wanted, Listener listener) {
        Map<TopicPartition, Long> held = below(wanted, committed.endOffsets(wanted.keySet()));
        for (int waitedMs = 0; !held.isEmpty() && waitedMs < WAIT_MS; waitedMs += CHECK_MS) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(CHECK_MS));
            held = below(wanted, committed.endOffsets(held.keySet()));
        }
        if (!held.isEmpty()) {
            var first = held.entrySet().iterator().next();
            listener.heldBack("An open transaction holds back the records of " + first.getKey() + " from offset "
                    + first.getValue() + " on"
                    + (held.size() > 1 ? ", and those of " + (held.size() - 1) + " more partition(s)" : "")
                    + ". They can be read when it has ended. To see it, run: millrace transaction list");
        }
        Map<TopicPartition, Long> ends = new HashMap<>(wanted);
        ends.putAll(held);
        return ends;
    }

    private static Map<TopicPartition, Long> below(Map<TopicPartition, Long> wanted, Map<TopicPartition, Long> stable) {
        Map<TopicPartition, Long> held = new HashMap<>(stable);
        held.entrySet().removeIf(end -> end.getValue() >= wanted.getOrDefault(end.getKey(), 0L));
        return held;
    }
}
