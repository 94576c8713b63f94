package io.millrace.storage.damage;

import io.millrace.storage.LogChecks;
import io.millrace.storage.LogConfig;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link LogChecks#findLostFiles}. Checks one log at a time, and concurrent callers share a search. Safe for any thread. */
final class LostFileSearch {
    private static final Logger LOG = LoggerFactory.getLogger(LostFileSearch.class);

    private final CheckContext context;
    private final Executor blocking;
    private CompletableFuture<List<TopicIdPartition>> search = CompletableFuture.completedFuture(List.of());

    LostFileSearch(CheckContext context, Executor blocking) {
        this.context = context;
        this.blocking = blocking;
    }

    synchronized CompletableFuture<List<TopicIdPartition>> run(LogChecks checks) {
        if (search.isDone()) {
            search = CompletableFuture.supplyAsync(this::suspects, blocking)
                    .thenCompose(places -> check(places, checks))
                    .thenApply(_ -> reportLostEnds());
        }
        return search.copy();
    }

    private List<LogPlace> suspects() {
        List<LogPlace> places = new ArrayList<>();
        for (LogDirectory directory : context.directories().all()) {
            if (directory.isOnline()) {
                directory
                        .volume()
                        .assigned()
                        .values()
                        .forEach(log -> suspectOffset(directory, log)
                                .ifPresent(offset -> places.add(new LogPlace(log, offset))));
            }
        }
        return places;
    }

    /** A check behind the end of a log only opens it. */
    private Optional<Long> suspectOffset(LogDirectory directory, TopicIdPartition log) {
        RelocatableLog open = context.logs().get(log);
        if (open != null) {
            return open.current()
                    .vanishedSegment()
                    .map(segment -> Math.max(segment.baseOffset(), open.localStartOffset()));
        }
        Optional<LogConfig> config = context.configOf(log);
        try {
            if (config.isEmpty()
                    || ClosedLogState.of(directory, log, config.get()).isPresent()) {
                return Optional.empty();
            }
        } catch (IOException e) {
            LOG.debug("Cannot check {} without opening it", log, e);
        }
        return Optional.of(Long.MAX_VALUE);
    }

    /** A failed check does not prevent the later ones. */
    private CompletableFuture<Void> check(List<LogPlace> places, LogChecks checks) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        for (LogPlace place : places) {
            last = last.handle((_, _) -> place)
                    .thenCompose(_ -> checks.check(place.log(), place.offset(), place.offset()))
                    .thenRun(() -> context.damaged().refresh(place.log()));
            all.add(last);
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    private List<TopicIdPartition> reportLostEnds() {
        List<TopicIdPartition> lost = context.logs().all().stream()
                .filter(log -> log.state().lostEnd().offset() >= 0)
                .map(SegmentedLog::partition)
                .toList();
        lost.forEach(context.damaged()::inform);
        return lost;
    }
}
