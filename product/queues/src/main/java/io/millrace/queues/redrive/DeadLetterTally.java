package io.millrace.queues.redrive;

import io.millrace.api.queues.ListDeadLettersCall.Letter;
import io.millrace.api.queues.ListDeadLettersCall.Letters;
import io.millrace.api.queues.ListDeadLettersCall.Source;
import io.millrace.broker.api.Await;
import io.millrace.metadata.ClusterImage;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Counts the letters of one group in one partition of its dead-letter topic that no redrive has handled. It reads a letter again only after
 * a redrive or a deletion. For one thread at a time, which blocks.
 */
final class DeadLetterTally {
    /** The position of a partition that the group does not read. No redrive can handle its letters. */
    private static final long NOT_READ = Long.MAX_VALUE;

    private final Map<Source, Long> positions = new HashMap<>();
    private long nextOffset;
    private long firstCounted = Long.MAX_VALUE;
    private long count;

    /** The letters up to the offset that the last update has reached. */
    long count() {
        return count;
    }

    /** Returns whether it has reached the end of the log before the deadline. The next call continues. */
    boolean update(LedLog log, RedrivePositions redrives, ClusterImage image, long deadlineNanos) throws IOException {
        long end = log.committedEnd();
        follow(
                read(positions.keySet(), redrives, image, deadlineNanos),
                log.log().logStartOffset());
        while (nextOffset < end && deadlineNanos - System.nanoTime() > 0) {
            var page = ListDeadLettersOperation.scan(log, redrives.group(), image, nextOffset, end);
            List<Source> unknown = page.bySource().stream()
                    .map(Letters::source)
                    .filter(source -> !positions.containsKey(source) && existsOrCanReturn(source, image))
                    .toList();
            positions.putAll(read(unknown, redrives, image, deadlineNanos));
            page.bySource().forEach(this::add);
            nextOffset = page.nextOffset();
        }
        return nextOffset >= end;
    }

    /** Counts again if letters were handled or deleted, or if a partition has lost its position. */
    private void follow(Map<Source, Long> present, long logStart) {
        boolean hasMovedBack = present.entrySet().stream()
                .anyMatch(each -> each.getValue() < positions.getOrDefault(each.getKey(), 0L));
        if (!present.equals(positions) || logStart > firstCounted) {
            nextOffset = hasMovedBack ? 0 : Math.min(nextOffset, firstCounted);
            firstCounted = Long.MAX_VALUE;
            count = 0;
            positions.putAll(present);
        }
        nextOffset = Math.max(nextOffset, logStart);
    }

    private void add(Letters found) {
        long position = positions.getOrDefault(found.source(), NOT_READ);
        for (Letter letter : found.letters()) {
            if (letter.offset() >= position) {
                firstCounted = Math.min(firstCounted, letter.offset());
                count++;
            }
        }
    }

    /** Any producer of the topic can name partitions that do not exist. They must take no memory. */
    private static boolean existsOrCanReturn(Source source, ClusterImage image) {
        return image.topic(source.topic()).filter(source::isIn).isPresent()
                || image.deleted().named(source.topic()).stream().anyMatch(kept -> source.isIn(kept.topic()));
    }

    private static Map<Source, Long> read(
            Collection<Source> sources, RedrivePositions redrives, ClusterImage image, long deadlineNanos)
            throws IOException {
        Map<Source, CompletableFuture<OptionalLong>> reads = new HashMap<>();
        sources.forEach(source -> reads.put(
                source,
                image.topic(source.topic())
                        .filter(source::isIn)
                        .map(topic -> redrives.of(topic, source.partition()))
                        .orElseGet(() -> CompletableFuture.completedFuture(OptionalLong.empty()))));
        Map<Source, Long> found = new HashMap<>();
        for (var each : reads.entrySet()) {
            var limited =
                    each.getValue().orTimeout(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            found.put(each.getKey(), Await.response(limited).orElse(NOT_READ));
        }
        return found;
    }
}
