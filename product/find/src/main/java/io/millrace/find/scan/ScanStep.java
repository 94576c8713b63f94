package io.millrace.find.scan;

import com.google.common.util.concurrent.Uninterruptibles;
import io.millrace.api.find.FindQuery;
import io.millrace.api.find.TimelineEntry;
import io.millrace.find.filter.BlockIndexer;
import io.millrace.find.filter.FilterCache;
import io.millrace.find.filter.WantedTerms;
import io.millrace.find.match.RecordCriteria;
import io.millrace.find.match.RecordSelection;
import io.millrace.find.scan.ScanCall.Phase;
import io.millrace.protocol.ErrorMapping;
import io.millrace.remote.read.TieredReads;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;

/** Reads the partitions of one request in their order, until its pace ends it. Used once, by a thread that may block. */
final class ScanStep {
    /** The size of a read, and so of a block with a filter. */
    static final int READ_BYTES = 1 << 20;

    /** More downloads at once would push each other out of a small cache. */
    private static final int DOWNLOADS_MAX = 4;

    private static final long DOWNLOAD_WAIT_MS = 20;
    private static final long LOOKUP_MS = 3_000;
    private static final int GAPS_MAX = 100;

    private final Replicas replicas;
    private final FilterCache filters;
    private final Executor lookups;
    private final ScanCall.Request request;
    private final RecordCriteria criteria;
    private final ScanPace pace;
    private final ByteBuffer buffer;
    private final RecordSelection selection;
    private final Optional<WantedTerms> terms;
    private final Optional<BlockIndexer> indexer;
    private final NewestRecords found;
    private final List<SearchGap> gaps = new ArrayList<>();
    private ScanCall.ByteCounts bytes = ScanCall.ByteCounts.NONE;
    private long contentBytesLeft;
    private int downloads;

    ScanStep(
            Replicas replicas,
            FilterCache filters,
            Executor lookups,
            ScanCall.Request request,
            RecordCriteria criteria,
            ScanPace pace,
            ByteBuffer buffer) {
        this.replicas = replicas;
        this.filters = filters;
        this.lookups = lookups;
        this.request = request;
        this.criteria = criteria;
        this.pace = pace;
        this.buffer = buffer;
        boolean isMatching = request.phase() == Phase.MATCH;
        this.selection = isMatching ? criteria : byPosition(request);
        this.terms = WantedTerms.of(criteria).filter(_ -> isMatching);
        this.indexer = terms.map(BlockIndexer::new);
        this.found = isMatching ? NewestRecords.of(request.query()) : new NewestRecords(FindQuery.LIMIT_MAX, false);
        this.contentBytesLeft = contentBytesMax(request);
    }

    /** The sizes in a request can be false, so they only lower the limit. */
    static long contentBytesMax(ScanCall.Request request) {
        long claimed =
                request.records().stream().mapToLong(FoundRecord::contentBytes).sum();
        return request.phase() == Phase.LOAD ? Math.min(claimed, TimelineEntry.CONTENT_BYTES_MAX) : 0;
    }

    /** Selects the records of the request, or their dead letters. */
    private static RecordSelection byPosition(ScanCall.Request request) {
        Set<FoundRecord.Position> wanted =
                request.records().stream().map(FoundRecord::position).collect(Collectors.toSet());
        return request.phase() == Phase.LOAD
                ? (id, entry, _) ->
                        wanted.contains(new FoundRecord.Position(id.topic(), id.partition(), entry.offset()))
                : (_, entry, _) -> FoundRecord.originOf(entry)
                        .map(FoundRecord.Position::of)
                        .filter(wanted::contains)
                        .isPresent();
    }

    ScanCall.Reply run() {
        pace.start();
        List<OffsetSpan> spans = new ArrayList<>();
        for (OffsetSpan span : request.spans()) {
            spans.add(mayRead() ? advance(span) : span.between(span.next(), span.end()));
        }
        return new ScanCall.Reply(
                spans,
                found.kept(),
                found.omitted(),
                gaps,
                criteria.unknownField(),
                bytes,
                Math.max(pace.waitMs(), downloads > 0 ? DOWNLOAD_WAIT_MS : 0));
    }

    boolean mayRead() {
        return pace.mayRead() && downloads < DOWNLOADS_MAX && gaps.size() < GAPS_MAX;
    }

    private OffsetSpan advance(OffsetSpan span) {
        Partition partition = replicas.partition(span.topic(), span.partition());
        if (partition == null || !partition.id().topicId().toString().equals(span.topicId())) {
            return span.stoppedBy("Broker " + request.broker() + " does not have the partition");
        }
        try {
            PartitionLog log = await(partition.log(), "open the log");
            LogPosition committed = partition.highWatermark();
            Errors error = partition.check(-1);
            if (error != Errors.NONE || !partition.coversEarlierLeaders(committed.offset())) {
                return span.stoppedBy(
                        error == Errors.KAFKA_STORAGE_ERROR
                                ? "The disk of the leader has failed. Run 'millrace doctor'"
                                : "The leader is changing. Search again, or run 'millrace doctor'");
            }
            OffsetSpan started =
                    span.isStarted() ? span : span.between(start(log, committed.offset()), committed.offset());
            return new PartitionScan(this, partition, log, plan(partition, log), started).run(committed);
        } catch (IOException | KafkaException e) {
            pace.worked(0);
            return span.stoppedBy(String.valueOf(e.getMessage()));
        }
    }

    /** Skips the records before the first one in the range of time. */
    private long start(PartitionLog log, long end) throws IOException {
        long fromMs = criteria.times().fromMs();
        if (request.phase() != Phase.MATCH || fromMs <= 0) {
            return log.logStartOffset();
        }
        try {
            long start = await(reads().firstAtOrAfter(log, fromMs, end, lookups), "find the start time")
                    .map(PartitionLog.TimestampedOffset::offset)
                    .orElse(end);
            pace.worked(0);
            return start;
        } catch (CorruptRecordException reportedWhenItIsRead) {
            return log.logStartOffset();
        }
    }

    private static <T> T await(CompletableFuture<T> future, String task) throws IOException {
        try {
            return Objects.requireNonNull(
                    Uninterruptibles.getUninterruptibly(future, LOOKUP_MS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            throw new IOException(
                    "The leader cannot " + task + ": " + ErrorMapping.cause(e).getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("The leader takes too long to " + task, e);
        }
    }

    private ReadPlan plan(Partition partition, PartitionLog log) {
        if (request.phase() == Phase.LOAD) {
            return ReadPlan.of(request.records().stream()
                    .filter(each -> each.id().equals(partition.id().topicPartition()))
                    .map(FoundRecord::offset)
                    .collect(Collectors.toCollection(TreeSet::new)));
        }
        return terms.isEmpty()
                ? ReadPlan.WHOLE
                : new FilteredPlan(filters, partition, log, terms.get(), indexer.orElseThrow(), this::count);
    }

    private void count(ScanCall.ByteCounts more) {
        bytes = bytes.plus(more);
    }

    void worked(int readBytes) {
        count(new ScanCall.ByteCounts(readBytes, 0, 0));
        pace.worked(readBytes);
    }

    void add(OffsetSpan span, Record entry) {
        FoundRecord place = FoundRecord.of(span, entry);
        if (place.heapBytes() > contentBytesLeft) {
            found.add(place);
            return;
        }
        contentBytesLeft -= place.heapBytes();
        try {
            found.add(place.withContent(TimelineEntry.encode(entry)));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write a record to memory", e);
        }
    }

    void add(SearchGap gap) {
        Optional<SearchGap> joined =
                gaps.isEmpty() ? Optional.empty() : gaps.getLast().joinedWith(gap);
        joined.ifPresentOrElse(both -> gaps.set(gaps.size() - 1, both), () -> gaps.add(gap));
    }

    void waitsForDownload() {
        downloads++;
    }

    TieredReads reads() {
        return replicas.reads();
    }

    RecordSelection selection() {
        return selection;
    }

    ScanPace pace() {
        return pace;
    }

    ByteBuffer buffer() {
        return buffer;
    }
}
