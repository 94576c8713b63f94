package io.millrace.insight.activity;

import io.millrace.api.report.DamageRow;
import io.millrace.replication.partition.RepairState;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogRepairs;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.TopicPartition;

/** Describes a damaged range, and the next step. */
final class DamageFindings {
    private DamageFindings() {}

    static DamageRow of(int broker, TopicPartition log, LogDamage range, RepairState state) {
        return new DamageRow(
                broker,
                log.topic(),
                log.partition(),
                range.firstOffset(),
                range.lastOffset(),
                label(range.cause()),
                label(state),
                "The records of " + log + " at offsets " + range.firstOffset() + " to " + range.lastOffset()
                        + " are damaged on broker " + broker + ": "
                        + range.cause().description() + '.',
                action(log, state));
    }

    /** For a leader that rejects requests, because it has lost offsets that absent brokers may have. */
    static DamageRow ofLostEnd(int broker, TopicPartition log, LogRepairs.Offsets lost, List<Integer> absent) {
        return new DamageRow(
                broker,
                log.topic(),
                log.partition(),
                lost.first(),
                lost.last(),
                label(LogDamage.Cause.MISSING),
                label(RepairState.WAITING_FOR_REPLICA),
                log + " is unavailable: its leader, broker " + broker + ", has lost the offsets " + lost + '.',
                "Start the brokers " + absent
                        + ", which may have them. If they are gone for good, run 'millrace topic give-up " + log.topic()
                        + " --partition " + log.partition() + " --execute --force'.");
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String action(TopicPartition log, RepairState state) {
        return switch (state) {
            case REPAIRING -> "The broker is looking for an intact copy, or copying it. Wait for that.";
            case WAITING_FOR_REPLICA ->
                "An intact copy may exist on a replica that does not answer. Start the brokers that are down."
                        + " If all are running, this broker's log says why it cannot copy from them or from the object store.";
            case NO_INTACT_COPY ->
                "No replica has an intact copy. 'millrace topic give-up " + log.topic() + " --partition "
                        + log.partition() + "' shows how to give up these offsets, so that consumers can go on.";
        };
    }
}
