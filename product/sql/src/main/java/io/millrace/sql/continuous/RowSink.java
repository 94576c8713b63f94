package io.millrace.sql.continuous;

import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Takes the records for the output topic. */
interface RowSink {
    /**
     * @param source records of one source keep their order, also without a key
     * @param timestampMs negative if there is none
     */
    void send(int source, long timestampMs, byte @Nullable [] key, byte @Nullable [] value, Iterable<Header> headers);
}
