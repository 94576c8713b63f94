package io.millrace.compat.conversation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The records that an application gives to a producer.
 *
 * @param bytes their size in all, unless the limit of requests is reached first
 * @param letters how many different bytes a value has
 * @param ageHours the age of the first record. The others are younger, as in a backfill
 * @param oddPercent the share of batches with a record that topics may refuse: without key, large, or from a wrong clock
 */
record Load(long seed, int bytes, int requestsMax, int valueBytesMax, int letters, int ageHours, int oddPercent) {
    /** What a record takes besides its value, at most. */
    private static final int RECORD_OVERHEAD_BYTES = 50;

    static Load draw(Draw draw) {
        return new Load(
                draw.seed(),
                draw.percent(50) ? draw.between(1 << 20, 6 << 20) : draw.between(1000, 1 << 20),
                200,
                draw.between(50, 200_000),
                draw.oneOf(2, 26, 256),
                draw.oneOf(0, 0, 5, 72, 400),
                draw.oneOf(0, 0, 2, 20));
    }

    /**
     * A load that no topic refuses. A broker closes the connection of a producer with acks=0 at a refusal, and it is left to chance how much it
     * has read by then.
     */
    Load forAcks0(TopicSettings topic) {
        return new Load(seed, bytes, 2000, Math.min(valueBytesMax, topic.batchBytesMax() / 4), letters, 0, 0);
    }

    /** Returns the requests that a producer makes of the records, with a batch for some of the partitions in each. */
    List<Map<Integer, List<SimpleRecord>>> requests(Run run, ProducerSettings producer, int batchBytesMax) {
        var draw = new Draw(seed);
        var requests = new ArrayList<Map<Integer, List<SimpleRecord>>>();
        long total = 0;
        while (total < bytes && requests.size() < requestsMax) {
            var request = new TreeMap<Integer, List<SimpleRecord>>();
            long requestBytes = 0;
            int first = draw.below(run.partitions());
            int count = 1 + draw.below(run.partitions());
            for (int i = 0; i < count && total < bytes && requestBytes < producer.maxRequestSize(); i++) {
                double progress = Math.max((double) total / bytes, (double) requests.size() / requestsMax);
                // Half an hour keeps each timestamp far from the limits that a broker measures with its clock.
                long timeMs = run.startMs() - TopicSettings.hours((int) (ageHours * (1 - progress))) - 1_800_000;
                var batch = batch(draw, producer, batchBytesMax, timeMs);
                request.put((first + i) % run.partitions(), batch);
                long batchBytes = batch.stream().mapToInt(Load::size).sum();
                requestBytes += batchBytes;
                total += batchBytes;
            }
            requests.add(request);
        }
        return requests;
    }

    private List<SimpleRecord> batch(Draw draw, ProducerSettings producer, int batchBytesMax, long timeMs) {
        var batch = new ArrayList<SimpleRecord>();
        int batchBytes = 0;
        while (batch.size() < producer.lingerRecords()) {
            var record = record(draw, timeMs + draw.below(1000));
            batchBytes += size(record);
            if (batchBytes > Math.min(bytes, batchBytesMax) && !batch.isEmpty()) {
                break;
            }
            batch.add(record);
        }
        if (draw.percent(oddPercent)) {
            batch.set(draw.below(batch.size()), oddRecord(draw, producer, timeMs));
        }
        return batch;
    }

    private SimpleRecord record(Draw draw, long timeMs) {
        byte[] value = draw.percent(2) ? null : draw.bytes(draw.between(valueBytesMax / 10, valueBytesMax), letters);
        Header[] headers =
                draw.percent(10) ? new Header[] {new RecordHeader("trace", draw.bytes(8, 26))} : new Header[0];
        return new SimpleRecord(timeMs, key(draw), value, headers);
    }

    private SimpleRecord oddRecord(Draw draw, ProducerSettings producer, long timeMs) {
        byte[] value = draw.bytes(10, letters);
        return switch (draw.below(5)) {
            case 0 -> new SimpleRecord(timeMs, null, value);
            case 1 -> new SimpleRecord(timeMs + TopicSettings.hours(draw.oneOf(2, 48, 1000)), key(draw), value);
            case 2 -> new SimpleRecord(timeMs - TopicSettings.hours(draw.oneOf(2, 48, 1000)), key(draw), value);
            case 3 -> new SimpleRecord(-1, key(draw), value);
            default ->
                new SimpleRecord(
                        timeMs,
                        key(draw),
                        draw.bytes(draw.between(50_000, Math.min(producer.maxRequestSize(), 3 << 20)), letters));
        };
    }

    private static byte[] key(Draw draw) {
        return ("key-" + draw.below(1000)).getBytes(UTF_8);
    }

    private static int size(SimpleRecord record) {
        return RECORD_OVERHEAD_BYTES
                + (record.value() == null ? 0 : record.value().remaining());
    }
}
