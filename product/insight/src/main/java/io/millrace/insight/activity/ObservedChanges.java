package io.millrace.insight.activity;

import io.millrace.api.report.ActivityRows.ChangeRow;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.StateParts;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records changes that need no administrative request: brokers that come, go or are demoted, new topics, and automatic moves. All brokers see them, so
 * only the active one with the lowest id records them. A change of that broker is recorded by the next one. Runs on the metadata log's thread.
 */
record ObservedChanges(int brokerId, ChangeHistory history, MoveChanges moves) implements MetadataLog.ImageListener {
    private static final String TOPIC = "topic";
    private static final String CREATED = "created";
    private static final long SAME_CREATION_MS = 60_000;

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (before.version() == 0) {
            return;
        }
        for (int broker : delta.brokers()) {
            String state = state(after.brokers().get(broker));
            if (before.brokers().containsKey(broker)
                    && !state.equals(state(before.brokers().get(broker)))) {
                addForBroker(after, broker, state);
            }
        }
        if (delta.has(StateParts.SLOW_BROKERS)) {
            addDemotions(before, after);
        }
        if (!after.isLowestActiveBroker(brokerId)) {
            return;
        }
        for (String topic : delta.topics()) {
            if (!before.topics().containsKey(topic) && isNew(after, topic) && !InternalTopics.contains(after, topic)) {
                history.addUncounted(row(TOPIC, topic, CREATED));
            }
        }
        after.moves()
                .latestBatch()
                .filter(batch -> batch.version() > before.version())
                .ifPresent(batch -> moves.add(batch, System.currentTimeMillis()));
    }

    private void addDemotions(ClusterImage before, ClusterImage after) {
        for (SlowBrokers.Mark mark : SlowBrokers.marks(after)) {
            if (!SlowBrokers.isMarked(before, mark.brokerId())) {
                addForBroker(
                        after,
                        mark.brokerId(),
                        "was demoted, because " + mark.evidence().describe());
            }
        }
        for (int broker : SlowBrokers.brokers(before)) {
            if (!SlowBrokers.isMarked(after, broker)) {
                addForBroker(after, broker, "is no longer demoted");
            }
        }
    }

    /** A broker that is paused or slow would see its own change late. */
    private void addForBroker(ClusterImage image, int subject, String change) {
        int recorder = image.brokers().keySet().stream()
                .filter(id -> id != subject && image.isActiveBroker(id))
                .min(Integer::compare)
                .orElse(-1);
        if (recorder == brokerId) {
            history.add(row("broker", Integer.toString(subject), change));
        }
    }

    /** False for a restored topic, whose request is recorded. */
    private static boolean isNew(ClusterImage image, String name) {
        return image.topic(name)
                .filter(topic -> image.deleted().deletionsOf(topic.id()).isEmpty())
                .isPresent();
    }

    private static String state(@Nullable BrokerRegistration broker) {
        if (broker == null) {
            return "removed";
        }
        return broker.fenced() ? "went down" : "became available";
    }

    static ChangeRow row(String kind, String name, String change) {
        return new ChangeRow(System.currentTimeMillis(), kind, name, change, "", "", "");
    }

    /** Removes the observed creation of each topic for which the request has been recorded, too. */
    static Stream<ChangeRow> withoutRequested(List<ChangeRow> rows) {
        Map<String, List<ChangeRow>> requested = rows.stream()
                .filter(row -> isCreation(row) && !row.principal().isEmpty())
                .collect(Collectors.groupingBy(ChangeRow::name));
        return rows.stream()
                .filter(row -> !isCreation(row)
                        || !row.principal().isEmpty()
                        || requested.getOrDefault(row.name(), List.of()).stream()
                                .noneMatch(request -> Math.abs(request.timeMs() - row.timeMs()) < SAME_CREATION_MS));
    }

    private static boolean isCreation(ChangeRow row) {
        return row.kind().equals(TOPIC) && row.change().startsWith(CREATED);
    }
}
