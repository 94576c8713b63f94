package io.millrace.queues.share;

import io.millrace.protocol.records.LoadedBatch;
import io.millrace.protocol.records.RecordStream;
import io.millrace.queues.delivery.RecordFacts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks up keys and timestamps in a slice by ascending offsets. Reads a batch when it is first needed. Used by one thread. */
final class SliceFacts implements LongFunction<RecordFacts> {
    private static final Logger LOG = LoggerFactory.getLogger(SliceFacts.class);
    private static final int READ_AHEAD_RECORDS = 4_000;
    private static final RecordFacts UNREADABLE = new RecordFacts("(unreadable)", -1);

    private final SliceBatches slice;
    private final Map<Long, RecordFacts> known = new HashMap<>();
    private long knownBefore;
    private int index;

    SliceFacts(SliceBatches slice) {
        this.slice = slice;
    }

    @Override
    public RecordFacts apply(long offset) {
        if (offset >= knownBefore) {
            while (slice.batches().get(index).lastOffset() < offset) {
                index++;
            }
            read(slice.batches().get(index), offset);
        }
        return known.getOrDefault(offset, UNREADABLE);
    }

    private void read(SliceBatches.Batch batch, long firstOffset) {
        known.clear();
        knownBefore = batch.lastOffset() + 1;
        try (LoadedBatch loaded = slice.load(batch);
                RecordStream records = RecordStream.of(loaded.bytes());
                KeyText keys = new KeyText()) {
            while (records.next()) {
                if (known.size() == READ_AHEAD_RECORDS) {
                    knownBefore = records.offset();
                    return;
                }
                if (records.offset() >= firstOffset) {
                    known.put(
                            records.offset(),
                            new RecordFacts(records.hasKey() ? keys.of(records) : null, records.timestamp()));
                }
            }
        } catch (RecordTooLargeException | InvalidRecordException | CorruptRecordException e) {
            LOG.warn(
                    "Cannot read the keys and timestamps of the batch at offset {}. A share group orders its records only among themselves: {}",
                    batch.firstOffset(),
                    e.getMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
