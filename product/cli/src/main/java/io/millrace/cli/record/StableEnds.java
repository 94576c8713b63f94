package io.millrace.cli.record;

import com.google.common.util.concurrent.Uninterruptibles;
import io.millrace.cli.command.CliException;
import io.millrace.formats.TimeRange;
import io.millrace.migration.records.ClusterLogs;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/** Finds the open transactions at which a reader of committed records has to stop. */
final class StableEnds {
    /** Most transactions end within this time, and the markers of those that have just ended arrive. */
    private static final int WAIT_MS = 2_000;

    private static final int CHECK_MS = 50;

    private StableEnds() {}

    /**
     * Waits for the transactions before the wanted ends. Returns those ends, or the last stable offsets where no committed record lies behind them.
     *
     * @throws CliException if an open transaction still holds back committed records after the time limit
     */
    static Map<TopicPartition, Long> await(
            Consumer<?, ?> committed, Map<TopicPartition, Long> wanted, TimeRange times, TimeSearch search) {
        Map<TopicPartition, Long> held = heldAfter(WAIT_MS, committed, wanted);
        if (!held.isEmpty()) {
            try (var logs = new ClusterLogs(search.consumerConfig())) {
                var records = new HeldRecords(logs, times);
                if (!hiding(records, held, wanted).isEmpty()) {
                    held = heldAfter(search.timeoutMs() - WAIT_MS, committed, wanted);
                    refuse(hiding(records, held, wanted));
                }
            }
        }
        Map<TopicPartition, Long> ends = new HashMap<>(wanted);
        ends.putAll(held);
        return ends;
    }

    /** Describes the open transactions for which a reader without an end waits. */
    static Optional<String> explainWait(Consumer<?, ?> committed, TimeSearch search) {
        try (var uncommitted = search.withUncommitted().openConsumer()) {
            return Optional.of(heldAfter(WAIT_MS, committed, uncommitted.endOffsets(committed.assignment())))
                    .filter(held -> !held.isEmpty())
                    .map(held -> describe("the records", held)
                            + " They can be read when it has ended. To see it, run: millrace transaction list");
        }
    }

    private static Map<TopicPartition, Long> heldAfter(
            long waitMs, Consumer<?, ?> committed, Map<TopicPartition, Long> wanted) {
        Map<TopicPartition, Long> held = below(wanted, committed.endOffsets(wanted.keySet()));
        for (long waitedMs = 0; !held.isEmpty() && waitedMs < waitMs; waitedMs += CHECK_MS) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(CHECK_MS));
            held = below(wanted, committed.endOffsets(held.keySet()));
        }
        return held;
    }

    private static Map<TopicPartition, Long> hiding(
            HeldRecords records, Map<TopicPartition, Long> held, Map<TopicPartition, Long> wanted) {
        Map<TopicPartition, Long> hiding = new HashMap<>(held);
        hiding.entrySet()
                .removeIf(stable -> !records.includeCommitted(
                        stable.getKey(), stable.getValue(), wanted.getOrDefault(stable.getKey(), 0L)));
        return hiding;
    }

    private static void refuse(Map<TopicPartition, Long> hiding) {
        if (!hiding.isEmpty()) {
            throw CliException.failed(describe("committed records", hiding)
                    + " Wait longer with --timeout SECONDS, or end before them with a time or an offset in --to."
                    + " To see the transaction, run: millrace transaction list");
        }
    }

    private static String describe(String records, Map<TopicPartition, Long> held) {
        var first = held.entrySet().iterator().next();
        return "An open transaction holds back " + records + " of " + first.getKey() + " from offset "
                + first.getValue() + " on"
                + (held.size() > 1 ? ", and those of " + (held.size() - 1) + " more partition(s)." : ".");
    }

    private static Map<TopicPartition, Long> below(Map<TopicPartition, Long> wanted, Map<TopicPartition, Long> stable) {
        Map<TopicPartition, Long> held = new HashMap<>(stable);
        held.entrySet().removeIf(end -> end.getValue() >= wanted.getOrDefault(end.getKey(), 0L));
        return held;
    }
}
