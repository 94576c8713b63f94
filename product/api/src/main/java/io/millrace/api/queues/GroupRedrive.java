package io.millrace.api.queues;

import io.millrace.api.queues.ListDeadLettersCall.Letters;
import io.millrace.api.queues.ListDeadLettersCall.Page;
import io.millrace.protocol.operation.OperationClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/** Gives all dead letters of a share group back to it, for the command and the console. Letters that arrive meanwhile stay. Runs once. */
public final class GroupRedrive {
    private static final int PROBLEMS_MAX = 10;

    private final OperationClient operations;
    private final String group;
    private final Predicate<String> topics;
    private final Optional<Long> copiedSinceMs;
    private final boolean isDryRun;
    /** Later letters of these partitions are not sent, because their leaders would then skip the remaining ones for good. */
    private final Set<TopicPartition> stopped = new HashSet<>();

    private final Set<String> problems = new LinkedHashSet<>();
    private RedriveCounts total = RedriveCounts.NONE;

    private long expired;

    /**
     * @param expired letters that were deleted before a redrive has reached them
     * @param problems says why letters remain or records are missing, for the first partitions
     */
    public record Result(RedriveCounts counts, long expired, List<String> problems) {}

    /**
     * @param topics selects letters by the topic of their records
     * @param copiedSinceMs as in {@link ListDeadLettersCall.Request}
     */
    public GroupRedrive(
            OperationClient operations,
            String group,
            Predicate<String> topics,
            Optional<Long> copiedSinceMs,
            boolean isDryRun) {
        this.copiedSinceMs = copiedSinceMs;
        this.operations = operations;
        this.group = group;
        this.topics = topics;
        this.isDryRun = isDryRun;
    }

    /** @throws ApiException if the dead-letter topic cannot be read. Some letters may have been given back by then */
    public Result run() {
        int partitions = 1;
        for (int partition = 0; partition < partitions; partition++) {
            long end = Long.MAX_VALUE;
            for (long next = 0; next < end; ) {
                Page page = operations.call(
                        ListDeadLettersCall.TYPE,
                        new ListDeadLettersCall.Request(group, partition, next, end, copiedSinceMs));
                for (Letters each : page.bySource()) {
                    if (topics.test(each.source().topic())) {
                        total = total.plus(send(new RedriveCall.Request(
                                group, each.source(), page.topicId(), partition, each.letters(), isDryRun)));
                    }
                }
                expired += page.expired();
                partitions = page.partitions();
                next = page.nextOffset();
                end = page.endOffset();
            }
        }
        List<String> listed = problems.stream().limit(PROBLEMS_MAX).collect(Collectors.toCollection(ArrayList::new));
        if (expired > 0) {
            listed.addFirst(
                    "Retention or a purge has deleted letters from the dead-letter topic before a redrive: up to "
                            + expired
                            + ". Their records do not return. 'millrace group reset GROUP --from START' delivers all records from an offset on again.");
        }
        return new Result(total, expired, listed);
    }

    private RedriveCounts send(RedriveCall.Request request) {
        var id = new TopicPartition(request.source().topic(), request.source().partition());
        RedriveCounts counts = new RedriveCounts(0, 0, 0, request.letters().size());
        if (stopped.contains(id)) {
            return counts;
        }
        try {
            counts = operations.call(RedriveCall.TYPE, request);
            if (counts.remaining() > 0) {
                problems.add(
                        id
                                + ": The group has too many unfinished records, or is still writing a dead letter. Let its workers finish some.");
            }
        } catch (ApiException e) {
            problems.add(id + ": " + e.getMessage());
        }
        if (counts.deleted() > 0) {
            problems.add(
                    id
                            + ": Records have been deleted from the topic. If their letters have a copy, 'millrace replay TOPIC --into TOPIC' can send it to all groups.");
        }
        if (counts.remaining() > 0) {
            stopped.add(id);
        }
        return counts;
    }
}
