package io.millrace.migration.cluster;

import io.millrace.api.queues.ShareCounts;
import io.millrace.protocol.operation.OperationClient;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reports the given-up jobs of share groups without a dead-letter topic as an omission of a migration. Only the source's state of the
 * group holds them, and a copy gets nothing but its start offsets.
 */
public final class UnheldJobs {
    private static final String SUBJECT = "given-up jobs";

    private UnheldJobs() {}

    /** @param configs has the source's configuration of the share groups */
    public static void report(
            OperationClient source,
            ClusterSnapshot snapshot,
            Map<ConfigResource, Map<String, String>> configs,
            TransferWarnings warnings) {
        List<String> groups = snapshot.groups().stream()
                .filter(group -> group.share() && group.letterTopic(configs).isEmpty() && hasGivenUp(source, group))
                .map(GroupPositions::group)
                .toList();
        if (groups.isEmpty()) {
            warnings.resolve(SUBJECT);
        } else {
            warnings.addOmission(
                    SUBJECT,
                    "The target's retention would delete the given-up jobs of these share groups, which have no dead-letter topic: "
                            + String.join(", ", groups)
                            + ". Run 'millrace queue create GROUP' against the source before you switch.");
        }
    }

    /** Apache Kafka does not know the operation, and holds no such jobs. */
    private static boolean hasGivenUp(OperationClient source, GroupPositions group) {
        var request = new ShareCounts.Request(
                group.group(), List.copyOf(group.offsets().keySet()));
        return source.find(ShareCounts.TYPE, request).stream()
                .flatMap(counts -> counts.rows().stream())
                .anyMatch(row -> row.counts().givenUp() > 0);
    }
}
