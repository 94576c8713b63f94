package io.millrace.find;

import io.millrace.api.find.FindCall;
import io.millrace.api.find.FindQuery;
import io.millrace.api.find.TimelineEntry;
import io.millrace.find.scan.FoundRecord;
import io.millrace.find.scan.NewestRecords;
import io.millrace.find.scan.OffsetSpan;
import io.millrace.find.scan.ScanCall;
import io.millrace.find.scan.ScanCall.Phase;
import io.millrace.find.scan.SearchGap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Decides what the next step of a search reads, and takes in the replies of the leaders. Pure. Used for one step. */
final class SearchProgress {
    private static final int PAGE_RECORDS_MAX = 200;
    private static final long RETRY_MS = 200;

    /** A client asks again at least this often, so that it notices a raised quota. */
    private static final long WAIT_MS_MAX = 1_000;

    private final FindQuery query;
    private final TopicScope scope;
    private final SearchCursor.Totals before;
    private final SearchGaps gaps;
    private final Set<String> notes;
    private Phase phase;
    private TopicPartition lastListed;
    private List<OffsetSpan> spans;
    private List<FoundRecord> records;
    private List<FoundRecord> letters;
    private int loaded;
    private long stalledMs;
    private int searchedPartitions;
    private ScanCall.ByteCounts bytes;
    private int matches;
    private long omitted;
    private Optional<String> unknownField;
    private long waitMs;

    SearchProgress(SearchCursor cursor, TopicScope scope) {
        this.query = cursor.query();
        this.scope = scope;
        this.before = cursor.totals();
        this.gaps = new SearchGaps(cursor.gaps());
        this.notes = new LinkedHashSet<>(cursor.notes());
        this.phase = cursor.phase();
        this.lastListed = cursor.lastListed();
        this.spans = new ArrayList<>(cursor.spans());
        this.records = cursor.records();
        this.letters = cursor.letters();
        this.loaded = cursor.loaded();
        this.stalledMs = cursor.stalledMs();
        this.searchedPartitions = before.searchedPartitions();
        this.bytes = before.bytes();
        this.matches = before.matches();
        this.omitted = before.omitted();
        this.unknownField = cursor.unknownField();
        listMore();
    }

    /** Returns the requests of this step. That of the broker -1 has the partitions without a leader. */
    List<ScanCall.Request> requests() {
        Map<Integer, List<OffsetSpan>> byLeader = new TreeMap<>();
        List<FoundRecord> wanted = phase == Phase.LOAD ? page() : phase == Phase.LETTERS ? records : List.of();
        for (OffsetSpan span : phase == Phase.LOAD ? spansOf(wanted) : spans) {
            scope.obstacle(span)
                    .ifPresentOrElse(
                            reason -> giveUp(span, reason),
                            () -> byLeader.computeIfAbsent(scope.leader(span), _ -> new ArrayList<>())
                                    .add(span));
        }
        return byLeader.entrySet().stream()
                .map(led -> new ScanCall.Request(led.getKey(), phase, query, led.getValue(), wanted))
                .toList();
    }

    /** The records to load next. After a step without a result it is only the first, which the leader then reads before anything else. */
    List<FoundRecord> page() {
        int max = phase != Phase.LOAD ? 0 : stalledMs > 0 ? 1 : PAGE_RECORDS_MAX;
        List<FoundRecord> page = new ArrayList<>();
        long pageBytes = 0;
        for (FoundRecord next : records.subList(loaded, Math.min(records.size(), loaded + max))) {
            pageBytes += next.contentBytes();
            if (pageBytes > ScanCall.PAGE_BYTES_MAX && !page.isEmpty()) {
                break;
            }
            page.add(next);
        }
        return page;
    }

    private static Collection<OffsetSpan> spansOf(List<FoundRecord> page) {
        Map<TopicPartition, OffsetSpan> spans = new LinkedHashMap<>();
        for (FoundRecord each : page) {
            OffsetSpan other = spans.get(each.id());
            long next = other == null ? each.offset() : Math.min(other.next(), each.offset());
            long end = other == null ? each.offset() + 1 : Math.max(other.end(), each.offset() + 1);
            spans.put(each.id(), new OffsetSpan(each.topic(), each.topicId(), each.partition(), next, end, ""));
        }
        return spans.values();
    }

    /**
     * Takes in the replies, and returns the next records of the timeline with their contents.
     *
     * @param replies in the order of the requests
     */
    List<FoundRecord> advance(
            List<ScanCall.Request> requests, List<ScanCall.Reply> replies, long elapsedMs, long patienceMs) {
        List<OffsetSpan> left =
                replies.stream().flatMap(reply -> reply.spans().stream()).toList();
        List<FoundRecord> found =
                replies.stream().flatMap(reply -> reply.found().stream()).toList();
        replies.forEach(this::count);
        List<FoundRecord> shown = phase == Phase.LOAD ? takePage(found, left) : List.of();
        boolean hasMoved = phase == Phase.LOAD ? !shown.isEmpty() || page().isEmpty() : hasMoved(requests, left);
        long askedWaitMs =
                replies.stream().mapToLong(ScanCall.Reply::waitMs).max().orElse(0);
        boolean isStuck = !hasMoved
                && left.stream().noneMatch(OffsetSpan::isDone)
                && left.stream().anyMatch(span -> !span.problem().isEmpty());
        waitMs = hasMoved ? 0 : isStuck ? RETRY_MS : Math.min(askedWaitMs, WAIT_MS_MAX);
        stalledMs = hasMoved ? 0 : isStuck ? stalledMs + elapsedMs + waitMs : Math.max(1, stalledMs);
        boolean givesUp = isStuck && stalledMs > patienceMs;
        if (phase != Phase.LOAD) {
            keep(found, replies.stream().mapToLong(ScanCall.Reply::omitted).sum());
            continueWith(left, givesUp);
        } else if (givesUp
                && left.size() == 1
                && left.getFirst().end() - left.getFirst().next() == 1) {
            giveUp(left.getFirst(), left.getFirst().problem());
            loaded++;
        }
        waitMs = givesUp ? 0 : waitMs;
        return shown;
    }

    private void count(ScanCall.Reply reply) {
        bytes = bytes.plus(reply.bytes());
        reply.gaps().forEach(gaps::add);
        if (reply.unknownField().isPresent() && !unknownField.equals(Optional.of(""))) {
            unknownField = reply.unknownField();
        }
    }

    private static boolean hasMoved(List<ScanCall.Request> requests, List<OffsetSpan> left) {
        List<OffsetSpan> asked =
                requests.stream().flatMap(request -> request.spans().stream()).toList();
        return IntStream.range(0, asked.size())
                .anyMatch(i -> asked.get(i).next() != left.get(i).next());
    }

    private void keep(List<FoundRecord> found, long omittedByLeaders) {
        boolean isMatching = phase == Phase.MATCH;
        var newest = isMatching ? NewestRecords.of(query) : new NewestRecords(FindQuery.LIMIT_MAX, false);
        var links = new DeadLetterLinks(scope, records);
        (isMatching ? records : letters).forEach(newest::add);
        found.stream()
                .filter(each -> isMatching || links.origin(each).isPresent())
                .forEach(newest::add);
        long dropped = omittedByLeaders + newest.omitted();
        if (isMatching) {
            records = newest.kept();
            matches = records.size();
            omitted += dropped;
        } else {
            letters = newest.kept();
            if (dropped > 0) {
                note("The timeline has only the newest " + FindQuery.LIMIT_MAX + " dead letters.");
            }
        }
    }

    private void continueWith(List<OffsetSpan> left, boolean givesUp) {
        spans = new ArrayList<>();
        for (OffsetSpan span : left) {
            if (span.isDone()) {
                searchedPartitions += phase == Phase.MATCH ? 1 : 0;
            } else if (givesUp && !span.problem().isEmpty()) {
                giveUp(span, span.problem());
            } else {
                spans.add(span);
            }
        }
        // A partition that waits for its time limit must not keep a leader from the others.
        spans.sort(Comparator.comparing(span -> !span.problem().isEmpty()));
        listMore();
    }

    private void giveUp(OffsetSpan span, String reason) {
        gaps.add(span.asGap(reason));
    }

    /** Adds further partitions, and starts the next phase when none is left. */
    private void listMore() {
        while (phase != Phase.LOAD) {
            scope.after(phase, lastListed)
                    .limit(ScanCall.SPANS_MAX - spans.size())
                    .toList()
                    .forEach(span -> {
                        spans.add(span);
                        lastListed = span.id();
                    });
            if (!spans.isEmpty()) {
                return;
            }
            lastListed = SearchCursor.BEFORE_ALL;
            stalledMs = 0;
            if (phase == Phase.MATCH) {
                endMatching();
            } else {
                var timeline = new TreeSet<>(FoundRecord.OLDEST_FIRST);
                timeline.addAll(records);
                timeline.addAll(letters);
                records = List.copyOf(timeline);
                letters = List.of();
                phase = Phase.LOAD;
            }
        }
    }

    /** A key is in several partitions if partitions were added, or if clients partition differently. Their timestamps decide then. */
    private void endMatching() {
        if (query.latest()) {
            Map<String, FoundRecord> byTopic = new HashMap<>();
            records.forEach(each -> byTopic.put(each.topic(), each));
            var newest = new NewestRecords(query.limit(), false);
            byTopic.values().forEach(newest::add);
            records = newest.kept();
            matches = records.size();
            omitted += newest.omitted();
        }
        phase = records.isEmpty() ? Phase.LOAD : Phase.LETTERS;
    }

    /** Passes the records of the page up to the first one that the leaders have yet to read. */
    private List<FoundRecord> takePage(List<FoundRecord> found, List<OffsetSpan> left) {
        Map<FoundRecord.Position, FoundRecord> contents = new HashMap<>();
        found.forEach(each -> contents.put(each.position(), each));
        Map<TopicPartition, OffsetSpan> read = new HashMap<>();
        left.forEach(span -> read.put(span.id(), span));
        List<FoundRecord> shown = new ArrayList<>();
        for (FoundRecord wanted : page()) {
            OffsetSpan span = read.get(wanted.id());
            FoundRecord content = contents.get(wanted.position());
            if (content != null && content.timestampMs() == wanted.timestampMs()) {
                shown.add(content);
            } else if (span != null && span.next() <= wanted.offset()) {
                break;
            } else if (span != null) {
                gaps.add(new SearchGap(
                        wanted.topic(),
                        wanted.partition(),
                        wanted.offset(),
                        wanted.offset(),
                        true,
                        "A match was compacted or deleted during the search. Search again"));
            }
            loaded++;
        }
        return shown;
    }

    /** All records of the timeline, without their contents. */
    List<FoundRecord> timeline() {
        return records;
    }

    void note(String sentence) {
        if (notes.size() < SearchCursor.NOTES_MAX) {
            notes.add(sentence);
        }
    }

    FindCall.Page pageOf(List<TimelineEntry> entries) {
        boolean isLast = phase == Phase.LOAD && loaded == records.size();
        List<String> missing = gaps.sentences();
        unknownField
                .filter(field -> isLast && !field.isEmpty())
                .ifPresent(
                        field -> missing.add("No record has the field " + field + " of the filter. Check its spelling."
                                + " If it is optional, write has(" + field + ") && before the condition."));
        return new FindCall.Page(
                entries,
                isLast ? "" : cursor().text(),
                waitMs,
                new FindCall.Summary(
                        before.topics(),
                        before.partitions(),
                        searchedPartitions,
                        bytes.read(),
                        bytes.skipped(),
                        bytes.filters(),
                        matches + omitted,
                        omitted,
                        missing,
                        List.copyOf(notes)));
    }

    private SearchCursor cursor() {
        return new SearchCursor(
                query,
                phase,
                lastListed,
                spans,
                records,
                letters,
                loaded,
                stalledMs,
                new SearchCursor.Totals(
                        before.topics(), before.partitions(), searchedPartitions, bytes, matches, omitted),
                gaps.save(),
                List.copyOf(notes),
                unknownField);
    }
}
