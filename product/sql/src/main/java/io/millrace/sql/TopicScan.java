package io.millrace.sql;

import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.schema.SchemaMismatchException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** One pass over the records of a table. Several threads can take chunks of rows; they fetch in turn, and decode at the same time. */
final class TopicScan implements AutoCloseable {
    static final int CHUNK_ROWS = 2048;
    private static final int CHUNK_BYTES = 1 << 20;

    private final RecordSource source;
    private final List<PartReader> readers;
    private final boolean skipsUndecodable;
    private final AtomicLong read = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private final AtomicReference<String> firstProblem = new AtomicReference<>("");
    private RecordSource.@Nullable Cursor cursor;
    private boolean ended;
    private boolean reachedEnd;

    TopicScan(RecordSource source, List<PartReader> readers, boolean skipsUndecodable) {
        this.source = source;
        this.readers = readers;
        this.skipsUndecodable = skipsUndecodable;
    }

    /** Empty at the end. */
    List<TopicRow> next() {
        List<ConsumerRecord<byte[], byte[]>> records = fetch();
        List<TopicRow> rows = new ArrayList<>(records.size());
        boolean decodesAgain = !records.isEmpty()
                && records.getLast() instanceof DecodedRecord
                && readers.stream().anyMatch(PartReader::examinesTexts);
        records.forEach(record -> rows.add(decode(decodesAgain ? DecodedRecord.original(record) : record)));
        return rows;
    }

    /** Decodes records only for their types, until the pass has read more than so many. Returns true at the end. */
    boolean inferUpTo(long records) {
        while (read.get() <= records) {
            if (next().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private synchronized List<ConsumerRecord<byte[], byte[]>> fetch() {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        long bytes = 0;
        while (!ended && records.size() < CHUNK_ROWS && bytes < CHUNK_BYTES) {
            if (cursor == null) {
                cursor = source.open();
            }
            ConsumerRecord<byte[], byte[]> record = cursor.next();
            if (record == null) {
                reachedEnd = true;
                close();
            } else {
                records.add(record);
                bytes += record.serializedKeySize() + (long) record.serializedValueSize();
            }
        }
        read.addAndGet(records.size());
        return records;
    }

    private TopicRow decode(ConsumerRecord<byte[], byte[]> record) {
        if (record instanceof DecodedRecord decoded) {
            return decoded.row();
        }
        String key = null;
        String value = null;
        for (PartReader reader : readers) {
            try {
                if (reader.part() == RecordPart.KEY) {
                    key = reader.read(record);
                } else {
                    value = reader.read(record);
                }
            } catch (SchemaMismatchException e) {
                reject(record, reader.part().label(), e);
                return new TopicRow(record, null, null, true);
            }
        }
        return new TopicRow(record, key, value, false);
    }

    private void reject(ConsumerRecord<byte[], byte[]> record, String part, SchemaMismatchException cause) {
        String problem = "Cannot decode the " + part + " at " + PartReader.place(record) + " of topic '"
                + record.topic() + "'. " + cause.getMessage() + '.';
        if (!skipsUndecodable) {
            throw new QueryException(
                    QueryException.Kind.UNDECODABLE,
                    problem + " --skip-undecodable skips such records, and --" + part
                            + "-decoder chooses another format.",
                    cause);
        }
        if (skipped.getAndIncrement() == 0) {
            firstProblem.set(problem);
        }
    }

    synchronized boolean hasReachedEnd() {
        return reachedEnd;
    }

    long read() {
        return read.get();
    }

    long skipped() {
        return skipped.get();
    }

    String firstProblem() {
        return Objects.requireNonNull(firstProblem.get());
    }

    @Override
    public synchronized void close() {
        ended = true;
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
