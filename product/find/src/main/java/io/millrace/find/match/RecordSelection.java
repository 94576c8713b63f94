package io.millrace.find.match;

import io.millrace.formats.KeySearch;
import io.millrace.formats.RecordDecoding;
import io.millrace.protocol.records.BatchMemory;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/** Chooses records for one step of a search. For one thread. */
public interface RecordSelection extends BatchMemory.RecordUse {
    /** @param problems gets the reason if the record is not chosen, but could not be examined in full */
    boolean selects(TopicPartition partition, Record entry, Consumer<String> problems);

    /** Covers the decoding of a key, and the copies of a record and of its headers. */
    @Override
    default long heapBytes(long recordBytes, long headerBytes) {
        return 4 * recordBytes + RecordDecoding.WITHOUT_REGISTRY.treeBytes(KeySearch.DECODED_BYTES_MAX);
    }
}
