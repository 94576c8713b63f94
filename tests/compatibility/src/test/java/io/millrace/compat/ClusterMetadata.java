package io.millrace.compat;

import static io.millrace.compat.JavaClients.done;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Waits for the metadata of a Millrace cluster whose listeners need no login. */
public final class ClusterMetadata {
    private ClusterMetadata() {}

    /**
     * Waits until the running brokers have applied all committed changes, so that a client gets the same answer from each.
     * A broker catches up with the controller before it answers ListPartitionReassignments.
     */
    public static void awaitApplied(List<StartedBroker> brokers) {
        for (var broker : brokers.stream().filter(StartedBroker::isAlive).toList()) {
            try (var connection = broker.connect()) {
                connection.send(
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS, (short) 0, new ListPartitionReassignmentsRequestData());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Waits until the quorum survives the loss of a broker. A new broker is ready before it becomes a voter. */
    public static void awaitThreeVoters(JavaClients clients) {
        try (var admin = clients.admin()) {
            await("three voters")
                    .atMost(Duration.ofMinutes(5))
                    .ignoreExceptions()
                    .until(() -> done(admin.describeMetadataQuorum().quorumInfo())
                                    .voters()
                                    .size()
                            >= 3);
        }
    }
}
