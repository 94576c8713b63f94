package io.millrace.queues.redrive;

import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.api.queues.ListDeadLettersCall;
import io.millrace.api.queues.ListDeadLettersCall.Letter;
import io.millrace.api.queues.ListDeadLettersCall.Letters;
import io.millrace.api.queues.ListDeadLettersCall.Page;
import io.millrace.api.queues.ListDeadLettersCall.Request;
import io.millrace.api.queues.ListDeadLettersCall.Source;
import io.millrace.broker.api.Await;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.TopicOrigin;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.protocol.operation.OperationType;
import io.millrace.queues.requests.ShareRequests;
import io.millrace.system.UntrustedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;

/** Lists which records the dead letters of a share group name, one page of one partition of its dead-letter topic at a time. */
public record ListDeadLettersOperation(ShareRequests requests) implements Operation<Request, ListDeadLettersCall.Page> {
    private static final int PAGE_RECORDS = 2_000;
    private static final int PAGE_BYTES = 64 << 20;

    @Override
    public OperationType<Request, Page> type() {
        return ListDeadLettersCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnGroup(AclOperation.READ, request.group());
        if (!topic(request).isEmpty()) {
            context.requireOnTopic(AclOperation.READ, topic(request));
        }
    }

    private String topic(Request request) {
        return requests.partitions().settings(request.group()).deadLetters().topic();
    }

    @Override
    public Place<Page> place(OperationContext context, Request request) {
        return LedLog.leader(requests.image().get(), topic(request), request.partition());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Page> run(OperationContext context, Request request) throws IOException {
        String name = topic(request);
        TopicImage topic = requests.image()
                .get()
                .topic(name)
                .orElseThrow(() -> Errors.INVALID_CONFIG.exception((name.isEmpty()
                                ? "Group " + request.group() + " has no dead-letter topic"
                                : "The dead-letter topic " + name + " does not exist")
                        + ". 'millrace queue create GROUP --topic TOPIC' sets one up."));
        LedLog log = LedLog.of(requests.replicas(), name, request.partition());
        long end = Math.min(request.endOffset(), log.committedEnd());
        long start = log.log().logStartOffset();
        ClusterImage image = requests.image().get();
        var contents = new PageContents(
                request.group(),
                image,
                request.copiedSinceMs().orElse(Long.MIN_VALUE),
                promotedAt(image, name, request.partition()));
        Scan scan = scan(log, contents, Math.max(request.offset(), start), end);
        var positions = new RedrivePositions(
                requests.partitions().environment(), request.group(), topic.id(), request.partition());
        if (request.copiedSinceMs().isEmpty()) {
            requirePassed(contents.lastCopied, positions, image);
        }
        CompletableFuture<Long> handled =
                request.offset() == 0 && start > 0 ? positions.highest() : CompletableFuture.completedFuture(start);
        return handled.thenApply(position -> new Page(
                topic.id().toString(),
                topic.partitions().size(),
                scan.nextOffset(),
                end,
                scan.bySource(),
                Math.max(0, start - position)));
    }

    /** Returns the end of a partition when this cluster was last promoted, or 0. The other cluster may have redriven any earlier letter. */
    private static long promotedAt(ClusterImage image, String topic, int partition) {
        CopyMark.Rewind rewind = StandbyMarks.of(image, topic).rewind();
        return rewind.isPromotion() ? rewind.endOf(partition, -1).orElse(0) : 0;
    }

    /** A copy lacks the positions of its source's redrives, so its first redrive would repeat jobs that were finished long ago. Blocks. */
    private static void requirePassed(Map<Source, Long> lastCopied, RedrivePositions positions, ClusterImage image)
            throws IOException {
        for (var each : lastCopied.entrySet()) {
            Source source = each.getKey();
            Optional<TopicImage> topic = image.topic(source.topic()).filter(source::isIn);
            if (topic.isPresent()
                    && Await.response(positions.of(topic.get(), source.partition()))
                                    .orElse(Long.MAX_VALUE)
                            <= each.getValue()) {
                throw Errors.POLICY_VIOLATION.exception("Topic " + source.topic()
                        + " is a copy, which does not know which of its earlier dead letters were redriven in the source."
                        + " Name the time of the last redrive there: millrace queue redrive "
                        + UntrustedText.shellWord(positions.group())
                        + " --copied-since TIME ('beginning' gives all of these letters back, and 'end' none)");
            }
        }
    }

    record Scan(long nextOffset, List<Letters> bySource) {}

    /** Reads one page of the letters of a group. Blocks. */
    static Scan scan(LedLog log, String group, ClusterImage image, long from, long end) throws IOException {
        return scan(log, new PageContents(group, image, Long.MIN_VALUE, 0), from, end);
    }

    private static Scan scan(LedLog log, PageContents page, long from, long end) throws IOException {
        long next = from;
        while (next < end && page.hasRoom()) {
            next = log.readBatch(next, record -> record.offset() < end && page.offer(record));
        }
        return new Scan(
                next,
                page.letters.entrySet().stream()
                        .map(each -> new Letters(each.getKey(), each.getValue()))
                        .toList());
    }

    /** Collects the letters of one group. The topic can also have those of others, and any record that a producer has sent. */
    private static final class PageContents {
        private final String group;
        private final ClusterImage image;
        private final long copiedSinceMs;
        private final long promotedAt;
        private final Map<Source, List<Letter>> letters = new LinkedHashMap<>();
        /** The offset of the last letter that was written before the topic of its record was copied. */
        private final Map<Source, Long> lastCopied = new HashMap<>();

        private int records;
        private long bytes;

        PageContents(String group, ClusterImage image, long copiedSinceMs, long promotedAt) {
            this.promotedAt = promotedAt;
            this.copiedSinceMs = copiedSinceMs;
            this.image = image;
            this.group = group;
        }

        boolean hasRoom() {
            return records < PAGE_RECORDS && bytes < PAGE_BYTES;
        }

        boolean offer(Record record) {
            if (!hasRoom()) {
                return false;
            }
            records++;
            bytes += record.sizeInBytes();
            DeadLetterOrigin.of(record.headers())
                    .filter(origin -> origin.group().equals(group))
                    .ifPresent(origin -> add(record, origin));
            return true;
        }

        private void add(Record record, DeadLetterOrigin origin) {
            String topic = origin.topic();
            String topicId = origin.topicId();
            // Letters of Apache Kafka and of older brokers have no id. Copied letters have that of another cluster.
            List<String> sourceIds = sourceIds(topic);
            boolean isCopied = record.offset() < promotedAt;
            if (topicId.isEmpty() || sourceIds.contains(topicId)) {
                String ownId =
                        image.topic(topic).map(found -> found.id().toString()).orElse("");
                isCopied |= !sourceIds.isEmpty() && !topicId.equals(ownId);
                topicId = ownId;
            }
            var source = new Source(topic, topicId, origin.partition());
            if (isCopied) {
                lastCopied.put(source, record.offset());
            }
            letters.computeIfAbsent(source, _ -> new ArrayList<>())
                    .add(
                            isCopied && record.timestamp() < copiedSinceMs
                                    ? Letter.handled(record.offset())
                                    : new Letter(record.offset(), origin.offset()));
        }

        /** The ids of the topics from which a topic was migrated or restored, with the same offsets. */
        private List<String> sourceIds(String topic) {
            return TopicOrigin.of(image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)))
                    .topicIds();
        }
    }
}
