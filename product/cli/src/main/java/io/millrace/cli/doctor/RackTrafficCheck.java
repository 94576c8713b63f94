package io.millrace.cli.doctor;

import io.millrace.api.report.RackRow;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.system.Amounts;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Names the topics with the most traffic between racks for each cause, and the setting that avoids it. */
final class RackTrafficCheck {
    private static final int TOPICS_MAX = 5;

    /** Less is not worth a setting. */
    private static final long BYTES_MIN = 1 << 20;

    private record Cause(String finding, ToLongFunction<RackRow> bytes, String action) {}

    private static final List<Cause> CAUSES = List.of(
            new Cause(
                    "Replication between racks",
                    RackRow::replicatedBytes,
                    "replication.transport=bucket avoids it for topics that can wait half a second. With that setting, these were small rounds, followers that caught up, or failures of the bucket."),
            new Cause(
                    "Consumers that read from another rack",
                    RackRow::fetchedBytes,
                    "Check that their client.rack is the broker.rack of a replica. A cluster from before feature level 11 also needs replica.selector.class."),
            new Cause("Consumers whose rack is unknown", RackRow::unknownFetchedBytes, "Set their client.rack."),
            new Cause(
                    "Producers, whose rack is always unknown",
                    RackRow::unknownProducedBytes,
                    "Without keys, give them client.rack and partitioner.rack.aware=true. If they run in one rack, set the topic's preferred.leader.rack."));

    private RackTrafficCheck() {}

    static String run(Diagnosis diagnosis, List<RackRow> rows) {
        for (Cause cause : CAUSES) {
            String topics = rows.stream()
                    .filter(row -> cause.bytes().applyAsLong(row) >= BYTES_MIN)
                    .sorted(Comparator.comparingLong(cause.bytes()).reversed())
                    .limit(TOPICS_MAX)
                    .map(row -> row.topic() + " (" + amount(List.of(row), cause.bytes()) + ')')
                    .collect(Collectors.joining(", "));
            if (!topics.isEmpty()) {
                diagnosis.add(
                        Diagnosis.Level.HINT,
                        cause.finding() + ": " + amount(rows, cause.bytes()) + " since the brokers started, most in "
                                + topics + '.',
                        cause.action());
            }
        }
        return amount(rows, row -> row.replicatedBytes() + row.fetchedBytes()) + " have crossed racks, and "
                + amount(rows, RackRow::bucketBytes) + " have gone through the bucket.";
    }

    private static String amount(List<RackRow> rows, ToLongFunction<RackRow> bytes) {
        return Amounts.bytes((double) rows.stream().mapToLong(bytes).sum());
    }
}
