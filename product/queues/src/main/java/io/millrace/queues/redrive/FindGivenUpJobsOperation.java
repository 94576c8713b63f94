package io.millrace.queues.redrive;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.api.queues.ListDeadLettersCall;
import io.millrace.broker.api.Await;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.operation.OperationType;
import io.millrace.queues.requests.ShareRequests;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the first jobs that the recent dead letters of a queue name, for {@link UnfinishedJobs}. Runs on the leader of one partition of
 * the dead-letter topic. Letters count also after their redrive, so that retention cannot miss a job that is just returning.
 */
public final class FindGivenUpJobsOperation
        implements Operation<FindGivenUpJobsOperation.Request, FindGivenUpJobsOperation.Response> {
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("FindGivenUpJobs", Request.class, Response.class);

    private static final Duration READ_TIME_MAX = Duration.ofSeconds(2);
    private static final int LOGS_MAX = 2_000;

    private final ShareRequests requests;

    /** The full pages of letters that were read, by their first offsets. Committed letters never change. */
    private final Cache<Key, NavigableMap<Long, Page>> pages =
            CacheBuilder.newBuilder().maximumSize(LOGS_MAX).build();

    /**
     * @param topic has the jobs
     * @param sinceMs older letters do not count
     */
    public record Request(String group, String topic, TopicPartition letters, long sinceMs) {}

    /** @param firstJobs by the partition of the jobs */
    public record Response(Map<Integer, Long> firstJobs) {}

    private record Key(String group, Uuid topicId, TopicIdPartition letters) {}

    private record Page(long nextOffset, Map<Integer, Long> firstJobs) {}

    public FindGivenUpJobsOperation(ShareRequests requests) {
        this.requests = requests;
    }

    @Override
    public OperationType<Request, Response> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) throws IOException {
        long deadlineNanos = System.nanoTime() + READ_TIME_MAX.toNanos();
        ClusterImage image = requests.image().get();
        TopicImage topic = image.topic(request.topic()).orElseThrow(Errors.UNKNOWN_TOPIC_OR_PARTITION::exception);
        LedLog log = LedLog.of(
                requests.replicas(),
                request.letters().topic(),
                request.letters().partition());
        long end = log.committedEnd();
        long next = Await.response(log.reads()
                        .firstAtOrAfter(
                                log.log(),
                                request.sinceMs(),
                                end,
                                requests.partitions().environment().blocking()))
                .map(TimestampedOffset::offset)
                .orElse(end);
        NavigableMap<Long, Page> known = pages.asMap()
                .computeIfAbsent(
                        new Key(request.group(), topic.id(), log.partition().id()), _ -> new ConcurrentSkipListMap<>());
        known.headMap(next).clear();
        Map<Integer, Long> firstJobs = new HashMap<>();
        while (next < end) {
            Page page = known.get(next);
            if (page == null) {
                long limit = Math.min(end, Objects.requireNonNullElse(known.higherKey(next), end));
                page = page(ListDeadLettersOperation.scan(log, request.group(), image, next, limit), topic);
                if (page.nextOffset() < limit) {
                    known.put(next, page);
                    if (System.nanoTime() - deadlineNanos > 0) {
                        throw Errors.REQUEST_TIMED_OUT.exception("The letters in " + request.letters()
                                + " are not all read yet. The next call continues.");
                    }
                }
            }
            page.firstJobs().forEach((partition, offset) -> firstJobs.merge(partition, offset, Math::min));
            next = page.nextOffset();
        }
        return CompletableFuture.completedFuture(new Response(firstJobs));
    }

    private static Page page(ListDeadLettersOperation.Scan scan, TopicImage topic) {
        Map<Integer, Long> firstJobs = new HashMap<>();
        for (ListDeadLettersCall.Letters found : scan.bySource()) {
            if (found.source().isIn(topic)) {
                found.letters()
                        .forEach(letter ->
                                firstJobs.merge(found.source().partition(), letter.recordOffset(), Math::min));
            }
        }
        return new Page(scan.nextOffset(), Map.copyOf(firstJobs));
    }
}
