package io.millrace.console.records;

import com.google.common.primitives.Bytes;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleView;
import io.millrace.formats.ByteText;
import io.millrace.formats.CopyPlacement;
import io.millrace.formats.KeyPartitioner;
import io.millrace.formats.KeySample;
import io.millrace.formats.TextSearch;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.records.FetchedBatches;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Finds the partition in which the producers of a topic put a key. Reads the topic's latest keys once. For one request. */
final class KeyPlacement implements FetchedBatches.Visitor {
    private static final int FETCH_BYTES = 16 << 10;
    private static final String USE_REPLAY =
            " Use 'millrace replay TOPIC --into TOPIC' with --partitioner, or with --keep-partitions if both topics have the same size and producers";

    private final ConsoleView view;
    private final TopicImage topic;
    private final Set<KeySample.Key> keys = new HashSet<>();
    private final Set<Spelling> spellings = EnumSet.noneOf(Spelling.class);
    private boolean isSampled;
    private @Nullable CopyPlacement copies;

    private enum Spelling {
        BINARY,
        PADDED,
        PLAIN;

        static Spelling of(byte[] key) {
            if (!ByteText.isUtf8(key) || Bytes.contains(key, (byte) 0)) {
                return BINARY;
            }
            String text = Utils.utf8(key);
            return TextSearch.withoutPadding(text).equals(text) ? PLAIN : PADDED;
        }
    }

    KeyPlacement(ConsoleView view, TopicImage topic) {
        this.view = view;
        this.topic = topic;
    }

    /** @param isTombstone true if the record has no value, so that it deletes its key only in the same partition */
    int partition(byte[] key, boolean isTombstone) throws ConsoleException, IOException {
        if (isTombstone) {
            requireSpellingOfTopic(Spelling.of(key));
        }
        Optional<KeyPartitioner> found = latestKeys().partitionerByKey().map(byKey -> byKey.apply(key));
        if (isTombstone && found.isEmpty()) {
            throw new ConsoleException("The latest keys of " + topic.name()
                    + " fit neither murmur2, crc32 nor fnv1a, so the tombstone could miss its key. Search for the key, and"
                    + " enter its partition");
        }
        return found.orElse(KeyPartitioner.MURMUR2)
                .partition(key, topic.partitions().size());
    }

    /** A search for 4711 also finds a binary integer, and ignores a pasted space. Compaction compares bytes. */
    private void requireSpellingOfTopic(Spelling entered) throws ConsoleException, IOException {
        sampleOnce();
        if (entered == Spelling.BINARY || spellings.contains(entered)) {
            return;
        }
        String ifIntended = " If the key is exactly this text, enter its partition";
        if (spellings.equals(Set.of(Spelling.BINARY))) {
            throw new ConsoleException("The latest keys of " + topic.name()
                    + " are binary, so a tombstone with a text as its key would delete none of them. Enter their key subject."
                    + " Without one, copy keyBase64 from 'millrace find --key KEY --json', and run:"
                    + " echo '{\"keyBase64\":\"...\",\"value\":null}' | millrace produce " + topic.name()
                    + " --format json." + ifIntended);
        }
        if (entered == Spelling.PADDED && !spellings.isEmpty()) {
            throw new ConsoleException("The key starts or ends with a space, unlike the latest keys of " + topic.name()
                    + ", so the tombstone could miss its key. Remove the space." + ifIntended);
        }
    }

    /** Places a record that was read from a topic, so that its key must stay with the other records of that key. */
    int partitionOfCopy(byte[] key, TopicImage source, int originalPartition) throws ConsoleException, IOException {
        if (topic.partitions().size() > 1 && !isReadable()) {
            throw new ConsoleException("Without Read on " + topic.name()
                    + ", its partitioner is unknown, so a key could end up in two partitions." + USE_REPLAY);
        }
        if (copies == null) {
            KeySample target = latestKeys();
            Optional<KeySample> originals = CopyPlacement.needsOriginals(target)
                    ? Optional.of(new KeyPlacement(view, source).latestKeys())
                    : Optional.empty();
            copies = new CopyPlacement(target, () -> originals);
        }
        OptionalInt partition = copies.partition(key, originalPartition);
        if (partition.isEmpty()) {
            throw new ConsoleException(copies.problem(topic.name()) + USE_REPLAY);
        }
        return partition.getAsInt();
    }

    private boolean isReadable() {
        return view.allows(AclOperation.READ, ResourceType.TOPIC, topic.name());
    }

    private KeySample latestKeys() throws IOException {
        int count = topic.partitions().size();
        if (count > 1) {
            sampleOnce();
        }
        return new KeySample(count, count > 1 ? keys : Set.of());
    }

    /** A writer needs no permission to read, and then writes as Java's producer does. */
    private void sampleOnce() throws IOException {
        if (!isSampled && isReadable()) {
            sample();
        }
        isSampled = true;
    }

    private void sample() throws IOException {
        var logs = view.ranges(IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new TopicPartition(topic.name(), index))
                .toList());
        for (var log : logs.entrySet().stream()
                .filter(each -> each.getValue().start() < each.getValue().end())
                .limit(KeySample.PARTITIONS_MAX)
                .toList()) {
            read(log.getKey(), log.getValue());
        }
    }

    /** Counts for the user's quota without being refused: a part of the sample could suggest another partitioner. */
    private void read(TopicPartition partition, Range log) throws IOException {
        long from = Math.max(log.start(), log.end() - KeySample.RECORDS_PER_PARTITION);
        var page = view.fetch(partition, from, FETCH_BYTES, true);
        new FetchedBatches(partition.partition(), from, log.end(), this)
                .read(
                        LeaderClient.records(page),
                        Objects.requireNonNullElse(page.abortedTransactions(), List.of()),
                        (offset, size) -> LeaderClient.records(view.fetch(partition, offset, size, true)));
    }

    @Override
    public boolean visit(int partition, Record entry) {
        byte[] key = Utils.toNullableArray(entry.key());
        KeySample.Key.find(partition, key).ifPresent(keys::add);
        if (key != null && entry.hasValue()) { // an earlier tombstone can have missed its key too
            spellings.add(Spelling.of(key));
        }
        return true;
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return recordBytes;
    }
}
