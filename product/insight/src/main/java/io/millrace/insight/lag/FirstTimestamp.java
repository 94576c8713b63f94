package io.millrace.insight.lag;

import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.records.FetchedBatches;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/** Reads the timestamp of a record inside a batch. Used once, by a thread that may wait. */
final class FirstTimestamp implements FetchedBatches.Visitor {
    private static final int FETCH_BYTES = 64 << 10;

    private OptionalLong found = OptionalLong.empty();

    /** Returns the timestamp of the first record from an offset on; empty if the fetch has none. */
    OptionalLong read(RemoteLeaders leaders, int leader, TopicPartition id, long from, int downloadWaitMs)
            throws IOException {
        FetchedBatches.WholeBatch source = (offset, bytes) -> LeaderClient.records(
                leaders.read(leader, id, offset, bytes, IsolationLevel.READ_UNCOMMITTED, downloadWaitMs));
        new FetchedBatches(id.partition(), from, Long.MAX_VALUE, this)
                .read(source.fetch(from, FETCH_BYTES), List.of(), source);
        return found;
    }

    @Override
    public boolean visit(int partition, Record entry) {
        found = OptionalLong.of(entry.timestamp());
        return false;
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return 0;
    }
}
