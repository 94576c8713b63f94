package io.millrace.simulation.client;

import io.millrace.api.queues.ListDeadLettersCall;
import io.millrace.queues.delivery.Redrive;
import io.millrace.simulation.check.RedriveChecker;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Gives all dead letters of one partition back to the share group, again and again, and without waiting for earlier calls. It calls the
 * share-partition of a broker directly, because the operation blocks.
 */
final class ShareRedriver {
    private static final long PAUSE_NANOS_MAX = 2 * Timeline.SECONDS;

    private final Client client;
    private final int partition;
    private final RedriveChecker checker;
    private final Runnable onConfirmed;
    private boolean stopped;

    ShareRedriver(Client client, int partition, RedriveChecker checker, Runnable onConfirmed) {
        this.client = client;
        this.partition = partition;
        this.checker = checker;
        this.onConfirmed = onConfirmed;
    }

    void start() {
        client.process()
                .after(
                        client.cluster().timeline().between(0, PAUSE_NANOS_MAX),
                        () -> client.refreshLeaders(this::redrive));
    }

    void stop() {
        stopped = true;
    }

    private void redrive() {
        if (stopped) {
            return;
        }
        start();
        int leader = client.leader(partition).id();
        Broker broker = leader < 0 ? null : client.cluster().hosts().get(leader).broker();
        List<ListDeadLettersCall.Letter> letters = client.cluster().deadLetters().letters().stream()
                .filter(letter -> letter.partition() == partition)
                .map(letter -> new ListDeadLettersCall.Letter(letter.position(), letter.offset()))
                .toList();
        if (broker != null && !letters.isEmpty()) {
            checker.onSent(letters);
            var existing = letters.stream()
                    .map(ListDeadLettersCall.Letter::recordOffset)
                    .collect(Collectors.toSet());
            var redrive = new Redrive(WorkloadTopics.topicId(WorkloadTopics.DEAD_LETTERS), 0, letters, existing, false);
            broker.redrive(ShareWorkload.GROUP, partition, redrive, counts -> {
                client.cluster().trace().add("%s has sent %s to broker %d: %s", client.name(), letters, leader, counts);
                checker.onTaken(letters.subList(0, letters.size() - (int) counts.remaining()));
                onConfirmed.run();
            });
        }
    }
}
