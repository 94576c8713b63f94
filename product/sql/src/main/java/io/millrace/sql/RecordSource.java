package io.millrace.sql;

import java.util.Collection;
import java.util.Iterator;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** The records of one topic that a query reads. It may read them several times, also at once, and on any thread. */
public interface RecordSource {
    /** Starts at the first record. */
    Cursor open();

    /** The approximate number of records, for the order of joins and for progress. */
    long size();

    default RecordSource filter(Predicate<ConsumerRecord<byte[], byte[]>> keeps) {
        RecordSource all = this;
        return new RecordSource() {
            @Override
            public Cursor open() {
                Cursor cursor = all.open();
                return new Cursor() {
                    @Override
                    public @Nullable ConsumerRecord<byte[], byte[]> next() {
                        ConsumerRecord<byte[], byte[]> next = cursor.next();
                        while (next != null && !keeps.test(next)) {
                            next = cursor.next();
                        }
                        return next;
                    }

                    @Override
                    public void close() {
                        cursor.close();
                    }
                };
            }

            @Override
            public long size() {
                return all.size();
            }
        };
    }

    /** One pass over the records. One thread at a time uses it. */
    interface Cursor extends AutoCloseable {
        /** Null after the last record. */
        @Nullable
        ConsumerRecord<byte[], byte[]> next();

        @Override
        default void close() {}
    }

    static RecordSource of(Collection<ConsumerRecord<byte[], byte[]>> records) {
        return new RecordSource() {
            @Override
            public Cursor open() {
                Iterator<ConsumerRecord<byte[], byte[]>> rest = records.iterator();
                return () -> rest.hasNext() ? rest.next() : null;
            }

            @Override
            public long size() {
                return records.size();
            }
        };
    }
}
