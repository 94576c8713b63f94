package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.record.ConsumeCommand.Selection;
import io.millrace.formats.TimeRange;
import io.millrace.insight.lag.StartPoint;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.protocol.records.UnreadableOffsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;
import org.jspecify.annotations.Nullable;

/** Delivers the selected records and commits their offsets. Runs on the command's thread; {@link Consumer#wakeup} ends it. */
final class ConsumeLoop implements ConsumerRebalanceListener {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    static final int GROWTH_CHECK_MS = 3_000;
    /** After this number of polls without records, the loop checks that the broker is reachable. */
    private static final int EMPTY_POLLS_PER_CHECK = 4;

    private static final int EMPTY_POLLS_BEFORE_NOTICE = 2 * EMPTY_POLLS_PER_CHECK;

    private final Consumer<byte[], byte[]> consumer;
    private final Selection selection;
    private final RecordDestination destination;
    private final ClientOptions client;
    private final TimeSearch timeSearch;
    /** Offsets to commit. */
    private final Map<TopicPartition, OffsetAndMetadata> printed = new HashMap<>();
    /** Assigned partitions in which the group has no offset yet. Without one, later records would not count as lag. */
    private final Set<TopicPartition> withoutOffset = new HashSet<>();

    /** Where to stop, only with {@code --until-end} or {@code --to}. */
    private final Map<TopicPartition, Long> endOffsets = new HashMap<>();

    /** Names the records before those offsets that are skipped. A group skips none, and other readers have one assignment. */
    private ReadEnds cut = new ReadEnds(Map.of());

    /** The offsets of {@code --from}, where they were searched. */
    private final Map<TopicPartition, Long> startOffsets = new HashMap<>();

    private boolean isRepetition;

    /** As of the start. The consumer discards its metadata when it reaches no broker. */
    private final Set<PartitionInfo> topicPartitions = new HashSet<>();

    private final Set<String> topics = new HashSet<>();
    /** The number of partitions of each topic at the start. All records of later ones are new, so {@code --from} does not apply. */
    private final Map<String, Integer> firstPartitions = new HashMap<>();

    private final Timer growthCheck = Time.SYSTEM.timer(GROWTH_CHECK_MS);

    /** The partitions in which the group had an offset before this process read them. {@code --from} does not apply to those. */
    private final Map<TopicPartition, Boolean> resumed = new HashMap<>();

    /** The partitions in which the group has met a record after the time of {@code --to}. Its offset stays there, for the next run. */
    private final Set<TopicPartition> stopped = new HashSet<>();

    /** The records of the range that follow the group's offset in those partitions. */
    private long postponed;

    /** Kafka's consumer would wrap an exception of a rebalance listener. */
    private @Nullable CliException endFailure;

    private long remaining;
    private boolean assigned;
    private boolean disconnected;

    ConsumeLoop(
            Consumer<byte[], byte[]> consumer,
            Map<String, Object> consumerConfig,
            Selection selection,
            RecordDestination destination,
            ClientOptions client) {
        this.consumer = consumer;
        this.selection = selection;
        this.destination = destination;
        this.client = client;
        this.timeSearch = new TimeSearch(consumerConfig, client.timeoutMs());
        this.remaining = selection.count();
    }

    /** Returns a loop over the range that this one has read to its end. This one must have committed nothing. */
    ConsumeLoop again(RecordDestination next) {
        consumer.unsubscribe();
        var loop = new ConsumeLoop(consumer, timeSearch.consumerConfig(), selection, next, client);
        loop.startOffsets.putAll(startOffsets);
        loop.cut = cut;
        loop.isRepetition = true;
        return loop;
    }

    /** Returns false if the loop was stopped, or the destination has failed. */
    boolean run() {
        try {
            List<String> first = firstTopics();
            first.forEach(topic ->
                    firstPartitions.put(topic, existingPartitions(topic).size()));
            subscribe(first);
            requireEndOffsets();
            int emptyPolls = 0;
            while (!isDone()) {
                followGrowth();
                ConsumerRecords<byte[], byte[]> records = poll();
                requireEndOffsets();
                emptyPolls = records.isEmpty() ? emptyPolls + 1 : 0;
                deliver(records);
                if (!destination.flush()) {
                    commit();
                    return false;
                }
                notePositions();
                commit();
                if (selection.untilEnd()) {
                    checkProgress(emptyPolls * POLL_TIMEOUT.toMillis());
                } else if (emptyPolls % EMPTY_POLLS_PER_CHECK == EMPTY_POLLS_PER_CHECK - 1) {
                    checkConnection();
                }
                if (!selection.untilEnd() && emptyPolls == EMPTY_POLLS_BEFORE_NOTICE && !disconnected) {
                    explainSilence();
                }
            }
            notePositions();
            commit();
            requireWholeRange();
            return true;
        } catch (WakeupException e) {
            notePositions();
            commit();
            return false;
        }
    }

    private void requireEndOffsets() {
        if (endFailure != null) {
            throw endFailure;
        }
    }

    private void requireWholeRange() {
        if (remaining > 0) {
            selection.filter().requireComplete();
        }
        if (postponed > 0) {
            throw CliException.failed(
                    postponed + " record(s) before the time of --to were left out, because they follow a later record,"
                            + " and a group has one offset in each partition. The group gets them with a later --to. To get exactly the range, leave out --group.");
        }
    }

    /** A reader that waits for new records may never end, so it tells now why it prints none. */
    private void explainSilence() {
        selection.filter().explainSilence();
        if (timeSearch.readsCommitted()) {
            try {
                StableEnds.explainWait(consumer, timeSearch)
                        .ifPresent(notice -> System.err.println("millrace: " + notice));
            } catch (TimeoutException e) {
                System.err.println(
                        "millrace: A partition does not answer. 'millrace doctor' shows whether it has a leader.");
            }
        }
    }

    private ConsumerRecords<byte[], byte[]> poll() {
        try {
            return consumer.poll(POLL_TIMEOUT);
        } catch (KafkaException failure) {
            // The consumer names the partition of a batch that it cannot read only in this text, and its offsets not at
            // all.
            String text = String.valueOf(failure.getMessage());
            Optional<UnreadableOffsets> unreadable = consumer.assignment().stream()
                    .filter(partition -> text.contains("next record from " + partition + ". "))
                    .findFirst()
                    .flatMap(partition -> findUnreadable(partition, failure));
            if (unreadable.isEmpty()) {
                throw failure;
            }
            throw CliException.failed(
                    unreadable.get().finding() + ' ' + unreadable.get().action(), failure);
        }
    }

    private Optional<UnreadableOffsets> findUnreadable(TopicPartition partition, KafkaException failure) {
        try (var logs = new ClusterLogs(client.withUserProperties(client.connect()))) {
            return logs.firstUnreadable(partition, consumer.position(partition));
        } catch (KafkaException damagedOrUnreachable) {
            failure.addSuppressed(damagedOrUnreachable);
            return Optional.empty();
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        assigned = true;
        Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(new HashSet<>(partitions));
        List<TopicPartition> unread = partitions.stream()
                .filter(partition -> committed.get(partition) == null)
                .toList();
        partitions.forEach(partition -> resumed.putIfAbsent(partition, committed.get(partition) != null));
        seekToStart(unread);
        withoutOffset.addAll(unread);
        rememberEndOffsets(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        commit();
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        partitions.forEach(printed::remove);
        partitions.forEach(withoutOffset::remove);
        partitions.forEach(endOffsets::remove);
        partitions.forEach(stopped::remove);
    }

    private List<String> firstTopics() {
        if (!selection.topics().hasPattern()) {
            return selection.topics().names();
        }
        List<String> found = selection.topics().matching(consumer.listTopics().keySet());
        if (found.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "No topic matches the regular expression '"
                            + selection.topics().include()
                            + "' with its whole name. List the topics with 'millrace topic list'.");
        }
        return found;
    }

    private void followGrowth() {
        growthCheck.update();
        if (selection.untilEnd() || growthCheck.notExpired()) {
            return;
        }
        try {
            if (selection.topics().hasPattern()) {
                addNewTopics();
            }
            if (!selection.inGroup() && selection.partitions().isEmpty()) {
                addNewPartitions();
            }
        } catch (TimeoutException _) {
            // The next check asks again, and checkConnection tells the user of a broker that is down.
        }
        growthCheck.updateAndReset(GROWTH_CHECK_MS);
    }

    private void addNewTopics() {
        List<String> added = selection
                .topics()
                .matching(consumer.listTopics(POLL_TIMEOUT).keySet())
                .stream()
                .filter(name -> !topics.contains(name))
                .toList();
        if (!added.isEmpty()) {
            subscribe(added);
        }
    }

    private void addNewPartitions() {
        Set<TopicPartition> present = consumer.assignment();
        List<TopicPartition> added = topics.stream()
                .flatMap(topic -> Stream.ofNullable(consumer.partitionsFor(topic, POLL_TIMEOUT)))
                .flatMap(List::stream)
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .filter(partition -> !present.contains(partition))
                .toList();
        if (!added.isEmpty()) {
            assign(added);
        }
    }

    private void subscribe(List<String> added) {
        List<TopicPartition> partitions = added.stream()
                .flatMap(topic -> selectedPartitions(topic).stream())
                .toList();
        topics.addAll(added);
        if (selection.topics().hasPattern()) {
            System.err.println("millrace: Reading " + String.join(", ", added) + '.');
        }
        if (selection.inGroup()) {
            consumer.subscribe(Set.copyOf(topics), this);
        } else {
            assign(partitions);
        }
    }

    private void assign(List<TopicPartition> partitions) {
        assigned = true;
        consumer.assign(Stream.concat(consumer.assignment().stream(), partitions.stream())
                .toList());
        seekToStart(partitions);
        rememberEndOffsets(partitions);
    }

    /** @throws CliException if the topic or a partition does not exist */
    private List<TopicPartition> selectedPartitions(String topic) {
        Set<Integer> existing = existingPartitions(topic);
        if (existing.isEmpty()) {
            throw CliException.topicNotFound(topic);
        }
        for (int partition : selection.partitions()) {
            if (!existing.contains(partition)) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "Topic '" + topic + "' has no partition " + partition + ": it has " + existing.size()
                                + " partition(s), numbered from 0.");
            }
        }
        Set<Integer> selected = selection.partitions().isEmpty() ? existing : new HashSet<>(selection.partitions());
        return selected.stream().map(index -> new TopicPartition(topic, index)).toList();
    }

    private Set<Integer> existingPartitions(String topic) {
        try {
            List<PartitionInfo> found = Objects.requireNonNullElse(consumer.partitionsFor(topic), List.of());
            topicPartitions.addAll(found);
            return found.stream().map(PartitionInfo::partition).collect(Collectors.toSet());
        } catch (InvalidTopicException e) {
            throw CliException.usage(
                    "Invalid topic name '" + topic + "'. Use up to 249 letters, digits, '.', '_' and '-'.", e);
        }
    }

    private void seekToStart(Collection<TopicPartition> partitions) {
        List<TopicPartition> searched = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            Long known = isRepetition ? startOffsets.get(partition) : null;
            if (known != null) {
                consumer.seek(partition, known);
            } else if (selection.from() instanceof StartPoint.Beginning
                    || partition.partition() >= firstPartitions.getOrDefault(partition.topic(), 0)) {
                consumer.seekToBeginning(List.of(partition));
            } else {
                searched.add(partition);
            }
        }
        if (!searched.isEmpty()) {
            Map<TopicPartition, Long> found =
                    PointOption.startOffsets(consumer, searched, selection.from(), timeSearch);
            found.forEach(consumer::seek);
            startOffsets.putAll(found);
        }
    }

    private void rememberEndOffsets(Collection<TopicPartition> partitions) {
        StartPoint to = selection.to();
        if (isRepetition) {
            if (cut.offsets().keySet().containsAll(partitions)) {
                partitions.forEach(
                        partition -> endOffsets.put(partition, cut.offsets().get(partition)));
            } else {
                endFailure = CliException.failed("The partitions have changed while the command ran. Run it again.");
            }
        } else if (to != null) {
            try {
                cut = PointOption.readEnds(consumer, partitions, to, selection.inGroup(), timeSearch);
                endOffsets.putAll(cut.offsets());
            } catch (CliException e) {
                endFailure = e;
            }
        }
    }

    private boolean isDone() {
        return remaining == 0
                || (selection.untilEnd()
                        && assigned
                        && endOffsets.keySet().stream().noneMatch(this::isUnfinished));
    }

    private boolean isUnfinished(TopicPartition partition) {
        Long end = endOffsets.get(partition);
        return end != null && consumer.position(partition) < end;
    }

    private void deliver(ConsumerRecords<byte[], byte[]> records) {
        for (TopicPartition partition : records.partitions()) {
            List<ConsumerRecord<byte[], byte[]>> polled = records.records(partition);
            if (withoutOffset.remove(partition)) {
                printed.put(partition, new OffsetAndMetadata(polled.getFirst().offset()));
            }
            print(partition, polled);
        }
    }

    private void print(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records) {
        long endOffset = endOffsets.getOrDefault(partition, Long.MAX_VALUE);
        TimeRange selected = PointOption.times(selection.from(), selection.to());
        TimeRange times = resumed.getOrDefault(partition, false) ? selected.withoutStart() : selected;
        ConsumerRecord<byte[], byte[]> last = null;
        try {
            for (ConsumerRecord<byte[], byte[]> next : records) {
                if (remaining == 0) {
                    return;
                }
                if (next.offset() >= endOffset) {
                    consumer.pause(List.of(partition));
                    return;
                }
                if (selection.inGroup() && times.endsBefore(next.timestamp())) {
                    stopped.add(partition);
                }
                boolean matches = times.contains(next.timestamp())
                        && !cut.skips(next)
                        && selection.filter().matches(next);
                if (stopped.contains(partition)) {
                    postponed += matches ? 1 : 0;
                    continue;
                }
                if (matches) {
                    destination.accept(next);
                    remaining--;
                }
                last = next;
            }
        } finally {
            // The records before one that fails are committed when the consumer closes.
            if (last != null) {
                printed.put(partition, new OffsetAndMetadata(last.offset() + 1, last.leaderEpoch(), ""));
            }
        }
    }

    /** Notes the start in partitions that have not returned a record. Call it only when all polled records are handled. */
    private void notePositions() {
        for (TopicPartition partition : List.copyOf(withoutOffset)) {
            try {
                printed.put(partition, new OffsetAndMetadata(consumer.position(partition, Duration.ZERO)));
                withoutOffset.remove(partition);
            } catch (TimeoutException _) {
                // The next round asks again. A partition without a leader must not hold up the others.
            }
        }
    }

    /** Commits printed records after the output was flushed, so that a crash may repeat records but never skips one. */
    private void commit() {
        if (selection.inGroup() && !printed.isEmpty()) {
            Map<TopicPartition, OffsetAndMetadata> delivered = destination.delivered(printed);
            if (!delivered.isEmpty()) {
                commit(delivered);
            }
        }
        printed.clear();
    }

    /** The response to a commit has only an error code, for which Kafka's consumer has no exception of its own. */
    private void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        try {
            consumer.commitSync(offsets);
        } catch (KafkaException e) {
            if (!String.valueOf(e.getMessage()).contains(Errors.POLICY_VIOLATION.message())) {
                throw e;
            }
            printed.clear(); // a second failure at the close would keep the member in its group
            throw CliException.failed(
                    "The broker refuses the group's offsets. A standby does that unless --exclude-group of its link names the group, so read"
                            + " there without --group. Otherwise a limit is reached: see 'millrace doctor'.",
                    e);
        }
    }

    /** After {@code --timeout} without records, fails if neither a bootstrap broker nor a needed replica is reachable. Otherwise says that it waits. */
    private void checkProgress(long silentMs) {
        if (silentMs == 0 || silentMs % client.timeoutMs() != 0 || isDone()) {
            return;
        }
        Optional<String> error =
                client.bootstrapServers().with(neededReplicas()).connectionError();
        if (error.isPresent()) {
            throw new TimeoutException("cannot connect to " + client.bootstrap() + " any more: " + error.get());
        }
        if (silentMs == client.timeoutMs() && assigned) {
            System.err.println(
                    "millrace: Still waiting for records. 'millrace doctor' shows whether a partition has no leader.");
        }
    }

    private List<Node> neededReplicas() {
        return topicPartitions.stream()
                .filter(each -> !assigned || isUnfinished(new TopicPartition(each.topic(), each.partition())))
                .flatMap(each -> Stream.of(each.replicas()))
                .toList();
    }

    /** Kafka's consumer waits silently for an unreachable broker. This tells the user. */
    private void checkConnection() {
        Optional<String> error = client.bootstrapServers().connectionError();
        if (error.isPresent() && !disconnected) {
            System.err.println(
                    "millrace: Cannot connect to " + client.bootstrap() + ": " + error.get() + ". Retrying.");
        } else if (error.isEmpty() && disconnected) {
            System.err.println("millrace: Connected to " + client.bootstrap() + " again.");
        }
        disconnected = error.isPresent();
    }
}
