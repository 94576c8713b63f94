package io.millrace.rest.queue;

import com.google.common.collect.ImmutableMap;
import io.millrace.broker.api.share.SettleRecordsOperation.Settlement;
import io.millrace.coordinator.share.delivery.Acknowledgement;
import io.millrace.formats.RecordFields;
import io.millrace.protocol.records.FetchedBatches;
import io.millrace.rest.poll.RecordArray;
import io.millrace.rest.poll.RecordPrinter;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/** The records of one partition that a fetch has locked. Tracks which of them are in the response for the worker. For one thread at a time. */
final class LockedRecords {
    private final Uuid topicId;
    private final int partition;
    private final Uuid delivery;

    /** The delivery count of each offset. There are no more than the worker has asked for. */
    private final NavigableMap<Long, Integer> attempts = new TreeMap<>();

    private final Set<Long> added = new HashSet<>();
    private long unreadFrom;

    LockedRecords(Uuid topicId, Uuid delivery, PartitionData data) {
        this.topicId = topicId;
        this.partition = data.partitionIndex();
        this.delivery = delivery;
        data.acquiredRecords()
                .forEach(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                        .forEach(offset -> attempts.put(offset, (int) range.deliveryCount())));
    }

    /** Adds records to a response while it has room. */
    void addTo(RecordArray response, PartitionData data, RecordPrinter printer) throws IOException {
        if (attempts.isEmpty() || response.room() == 0 || !(data.records() instanceof MemoryRecords records)) {
            return;
        }
        var batches = new FetchedBatches(
                partition, attempts.firstKey(), attempts.lastKey() + 1, new FetchedBatches.Visitor() {
                    @Override
                    public boolean visit(int index, Record entry) {
                        Integer attempt = attempts.get(entry.offset());
                        if (attempt != null) {
                            response.add(printer.json(
                                    RecordFields.of(index, entry),
                                    ImmutableMap.of(
                                            "attempt",
                                            attempt,
                                            "receipt",
                                            receipt(entry.offset()).text())));
                            added.add(entry.offset());
                        }
                        return response.room() > 0;
                    }

                    @Override
                    public long heapBytes(long recordBytes, long headerBytes) {
                        return printer.heapBytes(recordBytes, headerBytes);
                    }
                });
        batches.read(records.buffer(), List.of(), (offset, _) -> {
            throw new IOException("The leader has sent only a part of the batch at offset " + offset);
        });
        unreadFrom = batches.nextOffset();
    }

    /** Finishes the offsets whose records compaction has removed, and gives back the records that are not in the response. */
    Stream<Settlement> leftOut() {
        return attempts.keySet().stream()
                .filter(offset -> !added.contains(offset))
                .map(offset ->
                        receipt(offset).settlement(offset < unreadFrom ? Acknowledgement.GAP : Acknowledgement.UNDO));
    }

    /** Gives back the records of a response that is not sent. */
    Stream<Settlement> unsent() {
        return added.stream().map(offset -> receipt(offset).settlement(Acknowledgement.UNDO));
    }

    private Receipt receipt(long offset) {
        return new Receipt(topicId, partition, offset, delivery);
    }
}
