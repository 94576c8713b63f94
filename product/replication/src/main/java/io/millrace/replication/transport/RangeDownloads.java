package io.millrace.replication.transport;

import io.millrace.remote.store.ObjectStore;
import io.millrace.replication.follower.FetchedRecords;
import io.millrace.replication.follower.LeaderEndpoints;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The follower's side: asks for ranges, and puts their records into the response. If that fails, the response has none, and the next fetches get
 * them directly. Safe for any thread.
 */
record RangeDownloads(LeaderEndpoints leaders, BucketRequests requests, TransportLimits limits)
        implements LeaderEndpoints {
    /** Longer than a round with both of its requests. A fetch that overtook another would wait for the next round, with the positions that it lacks. */
    private static final long OVERTAKE_NANOS = TimeUnit.SECONDS.toNanos(7);

    @Override
    public CompletableFuture<FetchedRecords> fetch(int leaderId, FetchRequestData request) {
        // A fetch that starts a session does not wait.
        if (requests.isPaused() || request.maxWaitMs() == 0) {
            return leaders.fetch(leaderId, request);
        }
        BucketFields.acceptRanges(request, limits.bytesMax());
        return leaders.fetch(leaderId, request)
                .thenCompose(fetched -> BucketFields.key(fetched.response())
                        .map(key -> download(key, fetched))
                        .orElseGet(() -> CompletableFuture.completedFuture(fetched)));
    }

    @Override
    public LeaderEndpoints forFetcher(int number) {
        return new RangeDownloads(leaders.forFetcher(number), requests, limits);
    }

    @Override
    public long overtakeNanos() {
        return OVERTAKE_NANOS;
    }

    /** One request gets all ranges, with whatever lies between them. */
    private CompletableFuture<FetchedRecords> download(String key, FetchedRecords fetched) {
        List<PartitionData> partitions = new ArrayList<>();
        List<BucketFields.Range> ranges = new ArrayList<>();
        fetched.response()
                .responses()
                .forEach(topic -> topic.partitions()
                        .forEach(data -> BucketFields.range(data).ifPresent(range -> {
                            partitions.add(data);
                            ranges.add(range);
                        })));
        int start = ranges.stream().mapToInt(BucketFields.Range::position).min().orElse(0);
        int size = ranges.stream().mapToInt(BucketFields.Range::end).max().orElse(0) - start;
        return requests.run("A download", size, store -> read(store, key, start, size, ranges))
                .thenApply(found -> {
                    found.ifPresent(batches -> IntStream.range(0, batches.size())
                            .forEach(i -> partitions.get(i).setRecords(MemoryRecords.readableRecords(batches.get(i)))));
                    return fetched;
                });
    }

    private static List<ByteBuffer> read(
            ObjectStore store, String key, int start, int size, List<BucketFields.Range> ranges) throws IOException {
        byte[] bytes = new byte[size];
        boolean isWhole;
        try (InputStream in = store.get(key, start, size)) {
            isWhole = in.readNBytes(bytes, 0, size) == size;
        }
        List<ByteBuffer> batches = new ArrayList<>();
        for (BucketFields.Range range : ranges) {
            batches.add(ByteBuffer.wrap(bytes).slice(range.position() - start, range.size()));
            if (!isWhole || Crc32c.of(batches.getLast().duplicate()) != range.checksum()) {
                throw new IOException(
                        store.url() + " has returned other bytes for " + key + " than the leader has written");
            }
        }
        return batches;
    }
}
