package io.millrace.sql.continuous;

import io.millrace.formats.TimeRange;
import io.millrace.sql.FetchedRanges;
import io.millrace.sql.QueryException;
import io.millrace.sql.RecordSource;
import io.millrace.system.Amounts;
import io.millrace.system.UntrustedText;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** Decides where a query starts in each partition. {@code --from} counts once, before the first process joins the group. */
record GroupStart(Pipeline pipeline, ContinuousClients clients, Notices notices) {
    /** The records before a reset offset that show which windows have begun. */
    private static final int LOOK_BACK_OFFSETS = 1_000;

    private static final Duration LOOK_BACK_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Returns true if the group has no offsets.
     *
     * @throws QueryException if the group belongs to another pipeline, or may have lost its offsets
     */
    boolean isFirst() {
        // A query commits offsets before its first row. So in this order, a process that has just started causes no
        // false alarm.
        boolean hasOutput = clients.stableEnds(partitions(pipeline.output())).values().stream()
                .anyMatch(end -> end > 0);
        boolean isNew = new GroupCheckpoints(pipeline, clients.offsets(pipeline.group())).isNew();
        if (isNew && hasOutput) {
            throw withoutOffsets("The topic '" + pipeline.output() + "' has had records, but the group '"
                    + pipeline.group() + "' has no offsets. If they have expired, --from would skip or repeat rows.");
        }
        return isNew;
    }

    /** Returns the newest committed records of each partition of the input. */
    RecordSource newestRecords(int count) {
        List<TopicPartition> input = partitions(pipeline.input());
        Map<TopicPartition, Long> firsts = new HashMap<>(clients.logStarts(input));
        Map<TopicPartition, Long> ends = clients.stableEnds(input);
        ends.forEach((partition, end) -> firsts.merge(partition, end - count, Math::max));
        return new FetchedRanges(firsts, ends, TimeRange.ALL, clients::reader, LOOK_BACK_TIMEOUT, () -> {});
    }

    /** Commits the start of all partitions. The coordinator refuses that once a process has joined, which has then committed its own. */
    void commitFirst(Function<Collection<TopicPartition>, Map<TopicPartition, Long>> from, long fromMs) {
        long firstMs = pipeline.windows() == null ? fromMs : pipeline.windows().firstStartMs();
        Map<Integer, QueryCheckpoint> starts = new HashMap<>();
        from.apply(partitions(pipeline.input()))
                .forEach((partition, offset) ->
                        starts.put(partition.partition(), new QueryCheckpoint(offset, 0, firstMs, offset, 0)));
        try {
            ContinuousClients.await(clients.admin()
                    .alterConsumerGroupOffsets(
                            pipeline.group(), new GroupCheckpoints(pipeline, Map.of()).encode(starts))
                    .all());
        } catch (UnknownMemberIdException hasMembers) {
            if (clients.offsets(pipeline.group()).isEmpty()) {
                throw QueryException.failed(pipeline.foreignMembers(), hasMembers);
            }
        } catch (PolicyViolationException e) {
            throw QueryException.failed(
                    "The group '" + pipeline.group()
                            + "' would exceed a limit of its prefix. To see which, run: millrace quota list --prefix "
                            + pipeline.group(),
                    e);
        }
    }

    /** A partition without an offset was added after the first start, so it is read from its beginning. */
    Map<Integer, QueryCheckpoint> resume(
            Set<TopicPartition> assigned, Map<TopicPartition, OffsetAndMetadata> committed, GroupCheckpoints group) {
        if (group.isNew()) {
            throw withoutOffsets("The group '" + pipeline.group() + "' has lost its offsets.");
        }
        Map<Integer, QueryCheckpoint> starts = new HashMap<>();
        Map<TopicPartition, Long> beginnings = clients.logStarts(assigned);
        beginnings.forEach((partition, offset) -> starts.put(partition.partition(), QueryCheckpoint.at(offset)));
        committed.forEach((partition, offset) -> starts.put(partition.partition(), group.decode(offset)));
        WindowRules rules = pipeline.windows();
        if (rules != null && !group.hasState()) {
            skipBegunWindows(rules, beginnings, starts);
        }
        return starts;
    }

    /** After a reset, a window that has records before the offsets would be written with only a part of them. */
    private void skipBegunWindows(
            WindowRules rules, Map<TopicPartition, Long> beginnings, Map<Integer, QueryCheckpoint> starts) {
        Map<TopicPartition, Long> firsts = new HashMap<>();
        Map<TopicPartition, Long> ends = new HashMap<>();
        clients.stableEnds(beginnings.keySet()).forEach((partition, end) -> {
            long offset = Math.min(
                    end,
                    starts.getOrDefault(partition.partition(), QueryCheckpoint.at(0))
                            .offset());
            firsts.put(partition, Math.max(beginnings.getOrDefault(partition, 0L), offset - LOOK_BACK_OFFSETS));
            ends.put(partition, offset);
        });
        long nowMs = System.currentTimeMillis();
        long latestMs = -1;
        try (RecordSource.Cursor earlier =
                new FetchedRanges(firsts, ends, TimeRange.ALL, clients::reader, LOOK_BACK_TIMEOUT, () -> {}).open()) {
            for (var entry = earlier.next(); entry != null; entry = earlier.next()) {
                latestMs = entry.timestamp() > nowMs ? latestMs : Math.max(latestMs, entry.timestamp());
            }
        }
        if (latestMs >= 0) {
            long firstWindowMs = rules.startOf(latestMs) + rules.sizeMs();
            starts.replaceAll((_, at) -> new QueryCheckpoint(at.offset(), 0, firstWindowMs, at.offset(), 0));
            notices.once("The group was reset. The first window starts at " + Amounts.time(firstWindowMs)
                    + ", because the one before it has records before the new offsets.");
        }
    }

    private List<TopicPartition> partitions(String topic) {
        return clients.consumer().partitionsFor(topic).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
    }

    private QueryException withoutOffsets(String fact) {
        return QueryException.invalid(fact + " Say once where to start (beginning, end or a time), and start the query"
                + " again: millrace group reset " + UntrustedText.shellWord(pipeline.group()) + " --create --topic "
                + pipeline.input()
                + " --from START");
    }
}
