package io.millrace.broker.transactions;

import io.millrace.coordinator.transaction.TransactionMarkerWriter.Markers;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.Deletion.TransactionOutcome;
import io.millrace.metadata.MetadataCommand.RecordTransactionOutcome;
import java.util.ArrayList;
import java.util.List;

/** Finds the deleted topics that a transaction may have written to. They need its marker if they are restored. */
final class MissedMarkers {
    /** Covers the time until all leaders know of a deletion, and the difference between the clocks of brokers. */
    private static final long MARGIN_MS = 10_000;

    private MissedMarkers() {}

    /** Returns the commands that record the outcome for them, as far as the image does not have it yet. */
    static List<RecordTransactionOutcome> of(ClusterImage image, Markers markers) {
        DeletedTopics deleted = image.deleted();
        if (deleted.isEmpty()) {
            return List.of();
        }
        TransactionOutcome outcome = new TransactionOutcome(
                markers.producer().id(),
                markers.producer().epoch(),
                markers.commit(),
                markers.coordinatorEpoch(),
                markers.transactionVersion());
        List<RecordTransactionOutcome> commands = new ArrayList<>();
        for (String name : markers.partitions().keySet()) {
            deleted.idsOnceNamed(name).stream()
                    .filter(id -> !name.equals(image.topicNames().get(id))) // else the marker itself arrives
                    .flatMap(id -> deleted.deletionsOf(id).stream())
                    .filter(deletion -> deletion.name().equals(name)
                            && markers.startMs() <= deletion.timeMs() + MARGIN_MS
                            && !deletion.transactions().containsKey(outcome.producerId()))
                    .forEach(deletion ->
                            commands.add(new RecordTransactionOutcome(deletion.topicId(), deletion.timeMs(), outcome)));
        }
        return commands;
    }
}
