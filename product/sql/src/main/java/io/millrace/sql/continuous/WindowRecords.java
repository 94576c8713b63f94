package io.millrace.sql.continuous;

import com.google.common.collect.Iterators;
import io.millrace.sql.QueryException;
import io.millrace.sql.RecordSource;
import io.millrace.sql.spill.SpillFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** The records of one open window, in memory and in temporary files. */
final class WindowRecords implements RecordSource, AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 20;

    /** One record batch in a file. */
    private record Chunk(FileChannel file, long position, int bytes) {}

    private record Partition(List<Chunk> spilled, List<ConsumerRecord<byte[], byte[]>> recent) {}

    private final String topic;
    private final SpillFiles files;
    private final Map<Integer, Partition> partitions = new TreeMap<>();
    private long spilledBytes;
    private long heapBytes;
    private long size;

    WindowRecords(String topic, SpillFiles files) {
        this.topic = topic;
        this.files = files;
    }

    void add(ConsumerRecord<byte[], byte[]> entry) {
        partitions
                .computeIfAbsent(entry.partition(), _ -> new Partition(new ArrayList<>(), new ArrayList<>()))
                .recent()
                .add(entry);
        heapBytes += Stage.heapBytes(entry);
        size++;
    }

    long heapBytes() {
        return heapBytes;
    }

    long spilledBytes() {
        return spilledBytes;
    }

    void spill() {
        try {
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(2 * CHUNK_BYTES, heapBytes));
            for (Partition partition : partitions.values()) {
                spill(partition, buffer);
            }
            partitions.replaceAll((_, partition) -> new Partition(partition.spilled(), new ArrayList<>()));
            spilledBytes += heapBytes;
            heapBytes = 0;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void spill(Partition partition, ByteBuffer buffer) throws IOException {
        var records = new ArrayDeque<>(partition.recent());
        while (!records.isEmpty()) {
            var batch = MemoryRecords.builder(
                    buffer.clear(),
                    Compression.NONE,
                    TimestampType.CREATE_TIME,
                    records.getFirst().offset());
            while (!records.isEmpty() && batch.estimatedSizeInBytes() < CHUNK_BYTES) {
                var next = records.removeFirst();
                batch.appendWithOffset(
                        next.offset(),
                        next.timestamp(),
                        next.key(),
                        next.value(),
                        next.headers().toArray());
            }
            FileChannel file = files.acquire();
            partition
                    .spilled()
                    .add(new Chunk(file, file.position(), batch.build().writeFullyTo(file)));
        }
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public Cursor open() {
        var records = read();
        return () -> records.hasNext() ? records.next() : null;
    }

    /** Returns the records by partition and offset, so that their order is the same in every run. */
    private Iterator<ConsumerRecord<byte[], byte[]>> read() {
        return Iterators.concat(Iterators.transform(
                partitions.entrySet().iterator(),
                each -> Iterators.concat(
                        Iterators.concat(Iterators.transform(
                                each.getValue().spilled().iterator(), chunk -> read(each.getKey(), chunk))),
                        each.getValue().recent().iterator())));
    }

    private Iterator<ConsumerRecord<byte[], byte[]>> read(int partition, Chunk chunk) {
        ByteBuffer bytes = ByteBuffer.allocate(chunk.bytes());
        try {
            Utils.readFullyOrFail(chunk.file(), bytes, chunk.position(), "records of a window");
        } catch (IOException e) {
            throw failure(e);
        }
        return Iterators.transform(
                MemoryRecords.readableRecords(bytes.flip()).records().iterator(), entry -> consumed(partition, entry));
    }

    private ConsumerRecord<byte[], byte[]> consumed(int partition, Record entry) {
        return new ConsumerRecord<>(
                topic,
                partition,
                entry.offset(),
                entry.timestamp(),
                TimestampType.CREATE_TIME,
                entry.keySize(),
                entry.valueSize(),
                Utils.toNullableArray(entry.key()),
                Utils.toNullableArray(entry.value()),
                new RecordHeaders(entry.headers()),
                Optional.empty());
    }

    private QueryException failure(IOException cause) {
        return QueryException.failed(
                "Cannot keep the records of a window in " + files.directory() + ": " + cause.getMessage()
                        + ". Free some space there, or use a shorter --window.",
                cause);
    }

    @Override
    public void close() {
        partitions.values().forEach(partition -> partition.spilled().forEach(chunk -> files.release(chunk.file())));
        partitions.clear();
    }
}
