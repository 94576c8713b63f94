package io.millrace.console.records;

import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.api.queues.SpringRetries;
import io.millrace.console.view.Basis;
import io.millrace.console.view.ConfigListing;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.formats.HeaderNames;
import io.millrace.formats.SplitKeys;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.UnpairedSurrogates;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.TopicImage;
import io.millrace.network.user.ThrottledException;
import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.records.FetchedBatches;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Writes a record that was entered in the page, or copies of stored records. */
public record ProducePage(ConsoleView view) {
    private static final int TIMEOUT_MS = 10_000;
    private static final int COPIES_MAX = 100;
    /** The tree of a value that is encoded with a schema takes up to so many times its size. */
    private static final int ENCODING_FACTOR = 30;
    /** A record is on the heap three times while it is sent, which may itself wait for record memory and so cannot hold any. */
    private static final long COPY_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;
    /** One record is copied at a time. */
    private static final Object COPYING = new Object();

    public JsonObject send(ConsoleRequest request) throws ConsoleException, IOException {
        TopicImage topic = writable(request.text("topic"));
        var entry = new SimpleRecord(
                System.currentTimeMillis(),
                bytes(request, RecordPart.KEY),
                bytes(request, RecordPart.VALUE),
                headers(request));
        if (entry.key() != null && entry.value() == null) {
            requireOneKeySchema(request, topic);
        }
        int named = namedPartition(request, topic);
        return write(
                topic,
                named >= 0
                        ? named
                        : partition(
                                topic,
                                entry,
                                key -> new KeyPlacement(view, topic).partition(key, entry.value() == null)),
                entry);
    }

    /**
     * Copies key, value and headers of the records PARTITION:OFFSET,... byte for byte, in that order. After a failure, the answer
     * has its reason and the number of records that were sent before.
     */
    public JsonObject sendAgain(ConsoleRequest request) throws ConsoleException, ThrottledException {
        TopicImage source = view.topic(request.text("topic"), AclOperation.READ);
        Basis.ofTopic(source).requireUnchanged(request);
        TopicImage target = writable(request.text("target"));
        List<String> positions = List.of(request.text("records").split(",", COPIES_MAX));
        if (!positions.stream().allMatch(position -> position.matches("\\d{1,9}:\\d{1,18}"))) {
            throw new ConsoleException("Name up to " + COPIES_MAX + " records as PARTITION:OFFSET,...");
        }
        var placement = new KeyPlacement(view, target);
        int sent = 0;
        try {
            requireKnownOrder(request, List.of(source.name(), target.name()));
            int named = namedPartition(request, target);
            for (String position : positions) {
                String[] parts = position.split(":", 2);
                TopicPartition partition = new TopicPartition(source.name(), Integer.parseInt(parts[0]));
                int fixed = named < 0 && source.name().equals(target.name()) ? partition.partition() : named;
                synchronized (COPYING) {
                    SimpleRecord copy = copy(partition, Long.parseLong(parts[1]), target.name());
                    write(
                            target,
                            fixed >= 0
                                    ? fixed
                                    : partition(
                                            target,
                                            copy,
                                            key -> placement.partitionOfCopy(key, source, partition.partition())),
                            copy);
                }
                sent++;
            }
            return new JsonObject().put("sent", sent);
        } catch (ThrottledException e) {
            if (sent == 0) {
                throw e;
            }
            return new JsonObject()
                    .put("sent", sent)
                    .put("failure", e.getMessage())
                    .put("throttled", true);
        } catch (ConsoleException | IOException | ApiException e) {
            return new JsonObject().put("sent", sent).put("failure", e.getMessage());
        }
    }

    /** The page sends its records in several requests, so it finds a key that is in two partitions itself, and names it in each. */
    private void requireKnownOrder(ConsoleRequest request, List<String> topics) throws ConsoleException, IOException {
        Optional<String> records = request.find("splitKey");
        if (records.isEmpty()) {
            return;
        }
        List<String> described = topics.stream()
                .distinct()
                .filter(name -> view.allows(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, name))
                .toList();
        Map<String, String> policies =
                new ConfigListing(view, view.brokerId()).ofTopics(described, TopicConfig.CLEANUP_POLICY_CONFIG);
        Optional<String> reason = SplitKeys.needForOrder(topics, policies::get);
        if (reason.isPresent()) {
            throw new ConsoleException("The records " + records.get()
                    + " have the same key in two partitions, so it is unknown which is the latest. " + reason.get()
                    + " Send the older records first, and then the newer ones");
        }
    }

    /** Compaction compares the bytes of keys, and those include the id of the schema. */
    private void requireOneKeySchema(ConsoleRequest request, TopicImage topic) throws ConsoleException, IOException {
        Optional<String> subject = request.find("keySubject");
        if (subject.isPresent() && view.registry().versions(subject.get(), true).size() > 1) {
            throw new ConsoleException(
                    subject.get() + " has several versions, and a tombstone deletes only a key that was"
                            + " written with the same one. Open the record to see its schema, and run: echo null | millrace produce "
                            + topic.name() + " --null-marker null --key KEY --key-schema " + subject.get()
                            + " --key-schema-version VERSION");
        }
    }

    private SimpleRecord copy(TopicPartition partition, long offset, String target)
            throws ConsoleException, IOException {
        RecordCopy visitor = new RecordCopy();
        Range log = view.ranges(List.of(partition)).get(partition);
        if (log == null || offset < log.end()) {
            new RecordScan(view, visitor).run(new HashMap<>(Map.of(partition, new Range(offset, offset + 1))));
        }
        if (visitor.copy == null) {
            throw new ConsoleException(
                    partition + " has no committed record at offset " + offset + ". Read the topic again");
        }
        ConsoleException.requireNone(HeaderNames.copyProblem(visitor.copy.headers()));
        SimpleRecord copy = visitor.copy;
        var headers = new RecordHeaders(SpringRetries.headersOfCopy(copy.headers(), target));
        if (DeadLetterOrigin.ofAnyWriter(copy.headers()).isPresent()) {
            // Without the mark, a timeline would show the copy as another dead letter.
            DeadLetterOrigin.markAsReplayed(headers, partition.topic(), partition.partition(), offset);
        }
        return new SimpleRecord(copy.timestamp(), copy.key(), copy.value(), headers.toArray());
    }

    private static final class RecordCopy implements FetchedBatches.Visitor {
        private @Nullable SimpleRecord copy;

        @Override
        public boolean visit(int partition, Record entry) {
            if (entry.sizeInBytes() > COPY_BYTES_MAX) {
                throw new RecordTooLargeException("the console copies records of up to " + COPY_BYTES_MAX
                        + " bytes, a sixteenth of the heap, and this one has " + entry.sizeInBytes()
                        + ". Use a client");
            }
            Header[] headers = Arrays.stream(entry.headers())
                    .map(header -> new RecordHeader(header.key(), header.value()))
                    .toArray(Header[]::new);
            copy = new SimpleRecord(
                    System.currentTimeMillis(),
                    Utils.toNullableArray(entry.key()),
                    Utils.toNullableArray(entry.value()),
                    headers);
            return true;
        }

        @Override
        public long heapBytes(long recordBytes, long headerBytes) {
            return Math.min(recordBytes, COPY_BYTES_MAX);
        }
    }

    private TopicImage writable(String name) throws ConsoleException {
        TopicImage topic = view.topic(name, AclOperation.WRITE);
        if (InternalTopics.contains(topic)) {
            throw new ConsoleException("Only brokers write to " + name + ". Choose another topic");
        }
        return topic;
    }

    private JsonObject write(TopicImage topic, int partition, SimpleRecord entry) throws ConsoleException, IOException {
        var produce = LeaderClient.produceRequest(
                topic.name(), Map.of(partition, MemoryRecords.withRecords(Compression.NONE, entry)), TIMEOUT_MS);
        int leader = ConsoleView.leader(topic, new TopicPartition(topic.name(), partition));
        var written = LeaderClient.onlyResult(
                view.send(leader, LeaderClient.PRODUCE_VERSION, produce, new ProduceResponseData()));
        ConsoleException.requireNoError(written.errorCode(), written.errorMessage());
        return new JsonObject().put("partition", partition).put("offset", written.baseOffset());
    }

    /** Returns -1 if the request names no partition. */
    private static int namedPartition(ConsoleRequest request, TopicImage topic) throws ConsoleException {
        int count = topic.partitions().size();
        long wanted = request.number("partition", -1);
        if (wanted >= count) {
            throw new ConsoleException("The topic has only " + count + " partitions, the first one is 0");
        }
        return (int) Math.max(-1, wanted);
    }

    @FunctionalInterface
    private interface ByKey {
        int partition(byte[] key) throws ConsoleException, IOException;
    }

    private static int partition(TopicImage topic, SimpleRecord entry, ByKey placement)
            throws ConsoleException, IOException {
        byte[] key = Utils.toNullableArray(entry.key());
        return key == null
                ? ThreadLocalRandom.current().nextInt(topic.partitions().size())
                : placement.partition(key);
    }

    /** Encodes the key or value with the latest schema of {@code keySubject} or {@code valueSubject}, or else as UTF-8. */
    private byte @Nullable [] bytes(ConsoleRequest request, RecordPart part) throws ConsoleException, IOException {
        Object value = request.parameters().get(part.label());
        Optional<String> subject = request.find(part.label() + "Subject");
        if (value == null || subject.isEmpty()) {
            return utf8(value);
        }
        view.useMemory(ENCODING_FACTOR * (long) text(value).length());
        try {
            String message = request.find(part.label() + "Message").orElse(null);
            return SchemaEncoder.of(view.registry(), subject.get(), RegistryClient.LATEST, message)
                    .encode(text(value));
        } catch (InvalidSchemaException | SchemaMismatchException e) {
            throw new ConsoleException("The " + part.label() + " cannot be encoded with the schema of " + subject.get()
                    + ". " + e.getMessage());
        }
    }

    /** A list of pairs can repeat a name, which an object cannot. */
    private static Header[] headers(ConsoleRequest request) throws ConsoleException, IOException {
        Object given = Objects.requireNonNullElse(request.parameters().get("headers"), List.of());
        List<?> pairs = given instanceof Map<?, ?> values
                ? values.entrySet().stream()
                        .map(each -> Arrays.asList(each.getKey(), each.getValue()))
                        .toList()
                : given instanceof List<?> list ? list : List.of(given);
        List<Header> headers = new ArrayList<>();
        for (Object each : pairs) {
            if (!(each instanceof List<?> pair && pair.size() == 2 && pair.getFirst() instanceof String name)) {
                throw new ConsoleException(
                        "The headers must be one JSON object, such as {\"trace\": \"a1\"}, or a list of pairs, such as [[\"trace\", \"a1\"]]");
            }
            headers.add(new RecordHeader(name, utf8(pair.getLast())));
        }
        return headers.toArray(Header[]::new);
    }

    private static byte @Nullable [] utf8(@Nullable Object value) throws ConsoleException, IOException {
        if (value == null) {
            return null;
        }
        String text = text(value);
        Optional<String> problem = UnpairedSurrogates.problem(text);
        if (problem.isPresent()) {
            throw new ConsoleException("The record " + problem.get());
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A string without its quotes, and any other value as JSON. */
    private static String text(Object value) throws IOException {
        return value instanceof String text
                ? text
                : UnpairedSurrogates.escapeIn(JsonObject.writer().writeValueAsString(value));
    }
}
