package io.millrace.coordinator.transaction;

import static io.millrace.coordinator.transaction.Transaction.EPOCH_PER_TRANSACTION;
import static io.millrace.coordinator.transaction.Transaction.NO_ID;

import io.millrace.coordinator.Admission;
import io.millrace.coordinator.CoordinatorShardFactory.KeyValue;
import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.transaction.TransactionCoordinator.Verified;
import io.millrace.coordinator.transaction.TransactionShardChange.InMemory;
import io.millrace.coordinator.transaction.TransactionShardChange.Logged;
import io.millrace.coordinator.transaction.TransactionShardChange.Removed;
import io.millrace.coordinator.transaction.TransactionShardCommand.Add;
import io.millrace.coordinator.transaction.TransactionShardCommand.End;
import io.millrace.coordinator.transaction.TransactionShardCommand.ExpiryDue;
import io.millrace.coordinator.transaction.TransactionShardCommand.Init;
import io.millrace.coordinator.transaction.TransactionShardCommand.Marked;
import io.millrace.coordinator.transaction.TransactionShardCommand.MarkersDue;
import io.millrace.coordinator.transaction.TransactionShardCommand.TimeoutDue;
import io.millrace.coordinator.transaction.TransactionShardCommand.Verify;
import io.millrace.coordinator.transaction.record.TransactionRecord;
import io.millrace.coordinator.transaction.record.TransactionStatus;
import io.millrace.coordinator.transaction.record.TransactionValue;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import io.millrace.coordinator.transaction.record.TransactionValue.TaggedFields;
import io.millrace.system.transcript.TranscriptLine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;

/** Runs the lines of a transcript on one {@link TransactionCoordinatorShard}. The README beside the transcripts describes them. */
final class TransactionTranscript {
    private static final int TIMEOUT_MS = 60_000;

    private final TransactionCoordinatorShardFactory factory =
            new TransactionCoordinatorShardFactory(TransactionConfig.DEFAULTS, (_, _) -> {});
    private final List<KeyValue> log = new ArrayList<>();
    private final List<String> effects = new ArrayList<>();
    private UndoLog undo = new UndoLog();
    private TransactionCoordinatorShard shard = factory.create(0, undo);
    private Timestamps now = new Timestamps(1_000_000, 0);
    private int version = EPOCH_PER_TRANSACTION;
    private boolean showsBudget;

    List<String> run(TranscriptLine line) {
        effects.clear();
        switch (line.command()) {
            case "version" -> version = line.number();
            case "wait" -> now = new Timestamps(now.wallMs() + line.number(), now.steadyMs() + line.number());
            case "wall-clock" -> now = new Timestamps(line.number(), now.steadyMs());
            case "record" -> appendRecord(line);
            case "load" -> load(line.flag("lost-records", false));
            case "timers" -> shard.timers(now).forEach(timer -> effects.add(describe(timer)));
            case "show-budget" -> showsBudget = true;
            default -> execute(command(line));
        }
        return List.copyOf(effects);
    }

    private TransactionShardCommand command(TranscriptLine line) {
        String id = line.argument();
        return switch (line.command()) {
            case "init" ->
                new Init(
                        id,
                        line.number("timeout", TIMEOUT_MS),
                        producer(line),
                        line.number("new-id", NO_ID),
                        new ReplyHandle<>(InitProducerIdResult::error));
            case "add" ->
                new Add(id, producer(line), partitions(line), (short) version, new ReplyHandle<>(error -> error));
            case "verify" ->
                new Verify(
                        id,
                        producer(line),
                        partitions(line),
                        new ReplyHandle<>(error -> new Verified(error, TopicPartitions.NONE)));
            case "commit", "abort" ->
                new End(
                        id,
                        producer(line),
                        line.command().equals("commit"),
                        (short) version,
                        line.number("new-id", NO_ID),
                        new ReplyHandle<>(InitProducerIdResult::error));
            case "marked" -> new Marked(id, producer(line), partitions(line));
            case "timeout-due" -> new TimeoutDue(id);
            case "markers-due" -> new MarkersDue(id);
            case "expiry-due" -> new ExpiryDue();
            default -> throw line.unknownCommand();
        };
    }

    private void execute(TransactionShardCommand command) {
        var result = shard.decide(command, now);
        Optional<Admission> admission = shard.admission(command);
        for (TransactionShardChange change : result.changes()) {
            shard.replay(change);
            factory.encode(change).ifPresent(log::add);
            effects.add(describe(change));
        }
        result.replies().forEach(reply -> effects.add(describeResponse(reply.response())));
        result.timers().forEach(timer -> effects.add(describe(timer)));
        if (showsBudget) {
            effects.add("uses " + undo.heapBytes() + " bytes"
                    + admission.map(TransactionTranscript::describe).orElse(""));
        }
    }

    private void appendRecord(TranscriptLine line) {
        String state = line.text("state", TransactionStatus.EMPTY.text());
        TransactionStatus status = Arrays.stream(TransactionStatus.values())
                .filter(each -> each.text().equals(state))
                .findFirst()
                .orElseThrow();
        var tagged = new TaggedFields(NO_ID, NO_ID, (short) -1, (short) version);
        var record = new TransactionRecord(
                line.argument(),
                new TransactionValue(
                        producer(line), status, TIMEOUT_MS, partitions(line), now.wallMs(), now.wallMs(), tagged));
        log.add(new KeyValue(record.writeKey(), record.writeValue()));
    }

    private void load(boolean hasLostRecords) {
        undo = new UndoLog();
        shard = factory.create(0, undo);
        log.forEach(record -> factory.decode(record.key(), record.value()).ifPresent(shard::replay));
        if (hasLostRecords) {
            shard.recordsLost();
        }
        execute(factory.loadedCommand());
    }

    private static Producer producer(TranscriptLine line) {
        String[] parts = line.text("producer", "-1/-1").split("/", -1);
        return new Producer(Long.parseLong(parts[0]), Short.parseShort(parts[1]));
    }

    private static SortedMap<String, List<Integer>> partitions(TranscriptLine line) {
        SortedMap<String, List<Integer>> partitions = new TreeMap<>();
        for (String word : line.words("partitions", List.of())) {
            String[] parts = word.split("-|\\.\\.", -1);
            IntStream.rangeClosed(Integer.parseInt(parts[1]), Integer.parseInt(parts[parts.length - 1]))
                    .forEach(partitions.computeIfAbsent(parts[0], _ -> new ArrayList<>())::add);
        }
        return partitions;
    }

    private static String describe(TransactionShardChange change) {
        return switch (change) {
            case Logged(Transaction next) ->
                "append " + next.id() + " "
                        + describe(Objects.requireNonNull(next.toRecord().value()));
            case InMemory(Transaction next) ->
                "in memory " + next.id() + " " + next.status().text()
                        + option("partitions", next.partitions())
                        + option("expected", next.expected());
            case Removed(String id) -> "append a tombstone for " + id;
        };
    }

    private static String describe(TransactionValue value) {
        return value.status().text() + " " + describe(value.producer())
                + option("partitions", value.partitions())
                + option("start", value.startTimestampMs())
                + option("previous-id", value.taggedFields().previousProducerId())
                + option("next-id", value.taggedFields().nextProducerId());
    }

    private static String describe(Producer producer) {
        return "producer=" + producer.id() + "/" + producer.epoch();
    }

    private static String describe(Timer<TransactionShardCommand> timer) {
        String event = switch (timer.command()) {
            case TimeoutDue(String id) -> "timeout-due " + id;
            case MarkersDue(String id) -> "markers-due " + id;
            case ExpiryDue _ -> "expiry-due";
            default -> timer.command().toString();
        };
        return "timer at " + timer.atMs() + ": " + event;
    }

    private static String describe(Admission admission) {
        return "; priority "
                + (admission.resumes().getAsBoolean()
                        ? "RESUMED"
                        : admission.priority().name()) + ", without room "
                + admission.error().name();
    }

    private static String describeResponse(Object response) {
        return switch (response) {
            case InitProducerIdResult result when result.needsId() -> "ask for a new producer id";
            case InitProducerIdResult(Errors error, Producer producer) ->
                "reply " + (error == Errors.NONE ? describe(producer) : error.name());
            case Errors error -> "reply " + error.name();
            case Verified verified -> "reply " + verified.error().name() + option("missing", verified.missing());
            case Transaction marked when marked.partitions().isEmpty() -> "stop writing markers";
            case Transaction ending ->
                "write " + (ending.status() == TransactionStatus.PREPARE_COMMIT ? "commit" : "abort") + " markers "
                        + describe(ending.producer()) + option("partitions", ending.partitions());
            default -> response.toString();
        };
    }

    private static String option(String name, long value) {
        return value < 0 ? "" : " " + name + "=" + value;
    }

    /** Joins consecutive partitions to a range. */
    private static String option(String name, SortedMap<String, List<Integer>> partitions) {
        List<String> ranges = new ArrayList<>();
        partitions.forEach((topic, indexes) -> {
            for (int first : indexes) {
                if (!indexes.contains(first - 1)) {
                    int last = first;
                    while (indexes.contains(last + 1)) {
                        last++;
                    }
                    ranges.add(topic + "-" + first + (last == first ? "" : ".." + last));
                }
            }
        });
        return ranges.isEmpty() ? "" : " " + name + "=" + String.join(",", ranges);
    }
}
