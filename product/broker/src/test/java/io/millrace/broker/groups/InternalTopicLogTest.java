package io.millrace.broker.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.groups.InternalTopicLog.ShardAppend;
import io.millrace.storage.TransactionVerificationState;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class InternalTopicLogTest {
    @Test
    void appendIsLateAfterItsTimeout() {
        ShardAppend append = new ShardAppend(
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))
                        .buffer(),
                TransactionVerificationState.NONE,
                TimeUnit.SECONDS.toNanos(10));
        // System.nanoTime() can start at any value, and overflow.
        long start = Long.MAX_VALUE - 1;

        assertThat(append.isLate(start)).isFalse();
        assertThat(append.isLate(start + TimeUnit.MILLISECONDS.toNanos(9_999))).isFalse();
        assertThat(append.isLate(start + TimeUnit.SECONDS.toNanos(10))).isTrue();
    }
}
