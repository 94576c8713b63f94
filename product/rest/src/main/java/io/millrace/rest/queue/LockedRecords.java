package io.millrace.rest.queue;

import io.millrace.api.queues.SettleRecordsCall.Settlement;
import io.millrace.formats.RecordFields;
import io.millrace.protocol.records.FetchedBatches;
import io.millrace.queues.delivery.Acknowledgement;
import io.millrace.security.admission.OverBudgetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The records of one partition that a fetch has locked. Tracks which of them are in the response for the worker. For one thread at a time. */
final class LockedRecords {
    /** With all its copies, such a record takes almost the half of the heap that one batch may have. */
    private static final long JOB_BYTES_MAX = Runtime.getRuntime().maxMemory() / 23;
    /** The length in front of a record, which only some of its sizes include. */
    private static final int LENGTH_BYTES_MAX = 5;

    private final Uuid topicId;
    private final int partition;
    private final Uuid delivery;

    /** The delivery count of each offset. There are no more than the worker has asked for. */
    private final NavigableMap<Long, Integer> attempts = new TreeMap<>();

    private final Set<Long> added = new HashSet<>();
    private final Set<Long> postponed = new HashSet<>();
    private final Set<Long> unreadable = new HashSet<>();
    private String problem = "";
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
    void addTo(ReceivedJobs response, PartitionData data) throws IOException {
        if (attempts.isEmpty() || response.room() == 0 || !(data.records() instanceof MemoryRecords records)) {
            return;
        }
        var batches = new FetchedBatches(
                partition, attempts.firstKey(), attempts.lastKey() + 1, new FetchedBatches.Visitor() {
                    @Override
                    public boolean visit(int index, Record entry) {
                        offer(entry, response);
                        return response.room() > 0;
                    }

                    @Override
                    public long heapBytes(long recordBytes, long headerBytes) {
                        return recordBytes > JOB_BYTES_MAX + LENGTH_BYTES_MAX
                                ? 0
                                : response.heapBytes(recordBytes, headerBytes);
                    }
                });
        try {
            batches.read(records.buffer(), List.of(), (offset, _) -> {
                throw new IOException("The leader has sent only a part of the batch at offset " + offset);
            });
        } catch (IOException e) {
            if (!(e.getCause() instanceof KafkaException)) {
                throw e; // such as damage, which the broker repairs
            }
            failBatch(records, batches.nextOffset(), String.valueOf(e.getMessage()));
        }
        unreadFrom = batches.nextOffset();
    }

    private void offer(Record entry, ReceivedJobs response) {
        long offset = entry.offset();
        Integer attempt = attempts.get(offset);
        if (attempt == null) {
            return;
        }
        if (entry.sizeInBytes() > JOB_BYTES_MAX) {
            unreadable.add(offset);
            problem = "The record has " + entry.sizeInBytes() + " bytes, and a job over HTTP may have " + JOB_BYTES_MAX
                    + ". Raise the heap of the brokers, or use a Kafka client.";
        } else {
            add(entry, attempt, response);
        }
    }

    private void add(Record entry, int attempt, ReceivedJobs response) {
        long offset = entry.offset();
        try {
            (response.add(RecordFields.of(partition, entry), attempt, receipt(offset)) ? added : postponed).add(offset);
        } catch (UncheckedIOException e) {
            if (!(e.getCause() instanceof OverBudgetException refusal && refusal.isPermanent())) {
                throw e;
            }
            if (response.isEmpty()) {
                unreadable.add(offset);
                problem =
                        "The JSON of the record is too large for the heap of the broker. Raise the heap, or use a Kafka client.";
            } else {
                postponed.add(offset);
            }
        }
    }

    private void failBatch(MemoryRecords records, long from, String reason) {
        problem = reason;
        for (RecordBatch batch : records.batches()) {
            if (batch.lastOffset() >= from) {
                unreadable.addAll(
                        attempts.subMap(from, true, batch.lastOffset(), true).keySet());
                return;
            }
        }
    }

    /** Says why records cannot be sent over HTTP; empty if all can. */
    String problem() {
        return problem;
    }

    /**
     * Settles the records that are not in the response. One that cannot be sent has used an attempt, so it does not block its partition.
     * An offset whose record compaction has removed is finished, and the others are given back.
     */
    Stream<Settlement> leftOut() {
        return attempts.keySet().stream()
                .filter(offset -> !added.contains(offset))
                .map(offset -> receipt(offset).settlement(acknowledgement(offset)));
    }

    private byte acknowledgement(long offset) {
        if (unreadable.contains(offset)) {
            return Acknowledgement.RELEASE;
        }
        return offset < unreadFrom && !postponed.contains(offset) ? Acknowledgement.GAP : Acknowledgement.UNDO;
    }

    /** Gives back the records of a response that is not sent. */
    Stream<Settlement> unsent() {
        return added.stream().map(offset -> receipt(offset).settlement(Acknowledgement.UNDO));
    }

    private Receipt receipt(long offset) {
        return new Receipt(topicId, partition, offset, delivery);
    }
}
