package io.millrace.rest.read;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Strings;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordFilter;
import io.millrace.http.ChargedBytes;
import io.millrace.insight.lag.StartPoint;
import io.millrace.metadata.TopicImage;
import io.millrace.network.user.ThrottledException;
import io.millrace.protocol.records.FetchedBatches;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.poll.PollSteps;
import io.millrace.rest.poll.RecordPrinter;
import io.millrace.rest.poll.RecordWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Reads the committed records behind a cursor, for a short time in each call. A partition that fails does not stop the others. For one thread at a time. */
final class CursorReader {
    private static final int FETCH_BYTES_MIN = 32 << 10;
    private static final int FETCH_BYTES_MAX = 256 << 10;
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** The cursor and its copy in a waiter. */
    private static final int PARTITION_BYTES = 24;

    private static final int FILTER_BYTES_PER_CHARACTER = 150;

    private final RestCall call;
    private final PollSteps steps;
    private final ReadQuery query;

    /** The partitions that may have records behind the cursor. */
    private final BitSet unread = new BitSet();

    /** Those of them that have failed in the latest call. */
    private final BitSet failed = new BitSet();

    /** The partitions that were read up to an open transaction. */
    private final BitSet heldBack = new BitSet();

    private TopicImage topic;
    private ReadCursor cursor;
    private @Nullable IOException problem;
    private int fetchBytes = FETCH_BYTES_MIN;

    /** Takes what is read. The cursor is already behind it. */
    interface Output {
        void record(ChargedBytes json);

        void gap(ObjectNode gap);

        boolean isFull();
    }

    private CursorReader(RestCall call, PollSteps steps, ReadQuery query, TopicImage topic, ReadCursor cursor) {
        this.call = call;
        this.steps = steps;
        this.query = query;
        this.topic = topic;
        this.cursor = cursor;
        unread.set(
                Math.min(cursor.first(), topic.partitions().size()),
                topic.partitions().size());
    }

    /** @throws IOException if a leader does not say where to start */
    static CursorReader open(RestCall call, PollSteps steps, StartPoint fromByDefault) throws IOException {
        String name = call.http().parameter("topic");
        call.requests().require(AclOperation.READ, ResourceType.TOPIC, name); // before the filter is compiled
        ReadQuery query = ReadQuery.of(call, fromByDefault);
        int last = query.partitions().map(ReadCursor.Span::last).orElse(0);
        TopicImage topic = PollSteps.readableTopic(call, name, known -> known.hasPartition(last));
        query.partitions()
                .ifPresent(span -> span.requireWithin(topic.partitions().size()));
        Optional<ReadCursor> given = Optional.ofNullable(
                        Strings.emptyToNull(call.http().header("Last-Event-ID")))
                .or(() -> call.query().text("cursor").map(Strings::emptyToNull))
                .map(ReadCursor::parse)
                .map(cursor -> query.partitions().map(cursor::limitedTo).orElse(cursor));
        ReadCursor cursor = given.isPresent()
                ? given.get()
                : start(new CommittedReads(call, steps, topic), query.partitions(), query.from());
        call.http()
                .keep((long) PARTITION_BYTES * (cursor.end() - cursor.first())
                        + (long) FILTER_BYTES_PER_CHARACTER
                                * call.query().text("where").orElse("").length());
        return new CursorReader(call, steps, query, topic, cursor);
    }

    private static ReadCursor start(CommittedReads leaders, Optional<ReadCursor.Span> chosen, StartPoint from)
            throws IOException {
        TopicImage topic = leaders.topic();
        ReadCursor cursor = ReadCursor.of(topic.id(), topic.partitions().size(), chosen);
        cursor.inTurn().forEach(partition -> cursor.confirm(partition, ReadCursor.NOT_STARTED));
        List<Integer> started = cursor.inTurn()
                .filter(partition -> !(from instanceof StartPoint.Beginning)
                        || topic.partitions().get(partition).hasLeader())
                .boxed()
                .toList();
        Map<Integer, Long> offsets = leaders.offsets(started, from);
        // An offset beyond a log has become its end.
        Optional<StartPoint.Time> meantTime = from instanceof StartPoint.Offset number
                ? number.asTime(offsets.values().stream().reduce(0L, Math::max))
                : Optional.empty();
        if (meantTime.isPresent()) {
            return start(leaders, chosen, meantTime.get());
        }
        offsets.forEach((partition, offset) -> {
            cursor.moveTo(partition, offset);
            cursor.confirm(partition, leaders.leaderEpoch(partition));
        });
        if (from instanceof StartPoint.Time(long ms)) {
            cursor.searchFor(ms);
        }
        return cursor;
    }

    ReadCursor cursor() {
        return cursor;
    }

    /** Whether another call can read on at once. */
    boolean hasMore() {
        return readable().findAny().isPresent();
    }

    boolean isHeldBack() {
        return !heldBack.isEmpty();
    }

    /** The reason why the latest call has left out a partition. */
    Optional<IOException> problem() {
        return Optional.ofNullable(problem);
    }

    /** A sentence about the records that the filters could not decode. */
    Optional<String> undecodedWarning() {
        return query.where().flatMap(RecordFilter::undecodedWarning).or(query.literals()::undecodedWarning);
    }

    Optional<RecordFilter> filter() {
        return query.where();
    }

    /** A wait for new records in the partitions that are read to their end. */
    RecordWaiter waiter() {
        ReadCursor at = cursor.copy();
        failed.stream().forEach(partition -> at.moveTo(partition, RecordWaiter.NOT_AWAITED));
        return new RecordWaiter(
                topic, "", partition -> at.has(partition) ? at.offset(partition) : RecordWaiter.NOT_AWAITED);
    }

    /**
     * Reads until the output is full. If it throws, the cursor is still valid, and leads to the same failure first.
     *
     * @param grown partitions with new records
     * @param shared null to ask the leaders for all records
     */
    void read(List<Integer> grown, Output output, @Nullable RecentFetches shared) throws IOException {
        grown.forEach(unread::set);
        failed.clear();
        problem = null;
        followTopic(output);
        long startNanos = System.nanoTime();
        var step = new Step(new CommittedReads(call, steps, topic), output, shared);
        while (hasMore() && !output.isFull() && System.nanoTime() - startNanos < STEP_NANOS) {
            step.readNext();
        }
    }

    private IntStream readable() {
        return cursor.inTurn().filter(partition -> unread.get(partition) && !failed.get(partition));
    }

    private void followTopic(Output output) throws IOException {
        int known = topic.partitions().size();
        topic = PollSteps.readableTopic(call, topic.name(), cursor::isKnownTo);
        if (!cursor.fits(topic)) {
            ObjectNode gap = gap(
                    "topic",
                    "The cursor is not one of this topic " + topic.name()
                            + ", which may have been deleted and created again");
            cursor = start(new CommittedReads(call, steps, topic), cursor.chosen(), new StartPoint.Beginning());
            unread.set(0, topic.partitions().size());
            output.gap(gap);
        }
        cursor.growTo(topic.partitions().size());
        unread.set(Math.min(known, cursor.end()), cursor.end());
        cursor.inTurn().filter(this::hasNewLeader).forEach(unread::set);
    }

    private boolean hasNewLeader(int partition) {
        return cursor.leaderEpoch(partition)
                != topic.partitions().get(partition).leaderEpoch();
    }

    private ObjectNode gap(String reason, String message) {
        if (!query.skipsGaps()) {
            throw new RestException(410, message + ". To continue with the records that exist, add gaps=skip");
        }
        return JsonNodeFactory.instance.objectNode().put("reason", reason).put("message", message);
    }

    private void reachEnd(PartitionData data) {
        int partition = data.partitionIndex();
        unread.clear(partition);
        heldBack.set(partition, Math.max(cursor.offset(partition), data.lastStableOffset()) < data.highWatermark());
    }

    private void fail(int partition, IOException failure) {
        failed.set(partition);
        problem = failure instanceof ThrottledException
                ? failure
                : new IOException(
                        "Cannot read partition " + partition + " at offset " + cursor.offset(partition) + ": "
                                + failure.getMessage(),
                        failure);
    }

    /** One call of {@link #read}. */
    private final class Step implements FetchedBatches.Visitor {
        private final CommittedReads leaders;
        private final Output output;
        private final @Nullable RecentFetches shared;

        /** Limits the work on one response. */
        private long deadlineNanos;

        Step(CommittedReads leaders, Output output, @Nullable RecentFetches shared) {
            this.leaders = leaders;
            this.output = output;
            this.shared = shared;
        }

        private boolean continues() {
            return !output.isFull() && System.nanoTime() - deadlineNanos < 0;
        }

        /** Reads the partition whose turn it is, and the others of its leader that fit into the same response. */
        void readNext() {
            int first = readable().findFirst().orElseThrow();
            boolean hadRoom = true;
            List<PartitionData> fetched = fetchFrom(first);
            deadlineNanos = System.nanoTime() + STEP_NANOS;
            for (PartitionData data : fetched) {
                int partition = data.partitionIndex();
                boolean isValid = data.errorCode() == Errors.NONE.code() && !isTruncated(data);
                if (isValid) {
                    cursor.confirm(partition, leaders.leaderEpoch(partition));
                    if (FetchResponse.isDivergingEpoch(data)) {
                        continue; // the earlier leader has written nothing. The next fetch gets the records
                    }
                }
                boolean isEmpty = isValid && data.records().sizeInBytes() == 0;
                if (isEmpty && cursor.offset(partition) >= data.lastStableOffset()) {
                    reachEnd(data);
                } else if (isEmpty && hadRoom) {
                    fail(partition, new IOException("its leader has sent no records yet"));
                } else if (!isEmpty && (hadRoom || continues())) {
                    hadRoom = false;
                    consume(data);
                }
            }
            cursor.turnTo(first + 1);
        }

        private boolean isTruncated(PartitionData data) {
            return FetchResponse.isDivergingEpoch(data)
                    && data.divergingEpoch().endOffset() < cursor.offset(data.partitionIndex());
        }

        private List<PartitionData> fetchFrom(int first) {
            PartitionData recent =
                    shared == null || hasNewLeader(first) ? null : shared.find(topic, first, cursor.offset(first));
            if (recent != null) {
                return List.of(recent);
            }
            int leader = leaders.leader(first);
            List<Integer> led = readable()
                    .filter(partition -> leaders.leader(partition) == leader)
                    .boxed()
                    .toList();
            int bytesMax = fetchBytes;
            fetchBytes = Math.min(FETCH_BYTES_MAX, 2 * fetchBytes);
            try {
                call.requests().requireByteQuota(ApiKeys.FETCH, leader);
                return fetch(led, bytesMax);
            } catch (IOException e) {
                led.forEach(partition -> fail(partition, e));
                return List.of();
            }
        }

        private List<PartitionData> fetch(List<Integer> partitions, int bytesMax) throws IOException {
            List<PartitionData> fetched = leaders.fetch(partitions, cursor, bytesMax);
            if (shared != null) {
                for (PartitionData data : fetched) {
                    shared.add(topic, cursor.offset(data.partitionIndex()), data);
                }
            }
            return fetched;
        }

        private void consume(PartitionData data) {
            int partition = data.partitionIndex();
            cursor.turnTo(partition);
            try {
                if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code() || isTruncated(data)) {
                    skipGap(data);
                    return;
                }
                var batches = new FetchedBatches(partition, cursor.offset(partition), Long.MAX_VALUE, this);
                batches.read(
                        leaders.records(data),
                        Objects.requireNonNullElse(data.abortedTransactions(), List.of()),
                        (_, size) ->
                                leaders.records(fetch(List.of(partition), size).getFirst()));
                cursor.moveTo(partition, batches.nextOffset());
                if (batches.nextOffset() >= data.lastStableOffset()) {
                    reachEnd(data);
                }
            } catch (IOException e) {
                fail(partition, e);
            } catch (UncheckedIOException e) {
                fail(partition, RecordPrinter.retriable(e));
            }
        }

        private void skipGap(PartitionData data) throws IOException {
            int partition = data.partitionIndex();
            long from = cursor.offset(partition);
            long to = isTruncated(data)
                    ? data.divergingEpoch().endOffset()
                    : leaders.offsets(List.of(partition), new StartPoint.Offset(from))
                            .getOrDefault(partition, from);
            if (cursor.leaderEpoch(partition) == ReadCursor.NOT_STARTED) {
                cursor.moveTo(partition, to);
                return;
            }
            ObjectNode gap = to > from
                    ? gap(
                            "deleted",
                            "The offsets " + from + " to " + (to - 1) + " of partition " + partition
                                    + " were deleted before they were read")
                    : gap(
                            "truncated",
                            "Partition " + partition + " has lost records: it was truncated to offset " + to
                                    + ", and the cursor is at " + from);
            cursor.moveTo(partition, to);
            cursor.confirm(partition, leaders.leaderEpoch(partition));
            output.gap(gap.put("partition", partition).put("from", from).put("to", to));
        }

        @Override
        public boolean visit(int partition, Record entry) {
            RecordFields fields = RecordFields.of(partition, entry);
            ChargedBytes json = cursor.times().contains(entry.timestamp()) && query.matches(fields)
                    ? query.printer().json(fields, Map.of())
                    : null;
            cursor.moveTo(partition, entry.offset() + 1);
            if (json != null) {
                output.record(json);
            }
            return continues();
        }

        @Override
        public long heapBytes(long recordBytes, long headerBytes) {
            return query.printer().heapBytes(recordBytes, headerBytes);
        }
    }
}
