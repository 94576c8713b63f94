package io.millrace.remote.read;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RemoteTopic;
import io.millrace.protocol.state.BoundedCache;
import io.millrace.remote.log.ManifestPage;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.log.SegmentIndex;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.system.IoFunction;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds blocks by offset and time, through the pointer in the cluster metadata and cached manifests and indexes. Safe for any thread. No
 * method blocks: lookups run on the threads for them.
 */
final class BlockCatalogue {
    private static final Logger LOG = LoggerFactory.getLogger(BlockCatalogue.class);

    private static final long NO_GENERATION = -1;
    private static final int AHEAD_SEGMENTS_MAX = 32;
    private static final int BLOCK_HEAP_BYTES = 160;
    private static final int SEGMENT_HEAP_BYTES = 768;

    private final ReadEnvironment environment;
    private final StoreRequests requests;
    private final BoundedCache<String, ManifestPage> pages;
    private final BoundedCache<IndexKey, List<BlockLocation>> indexes;
    private final Set<IndexKey> loading = ConcurrentHashMap.newKeySet();

    private record IndexKey(RemoteLogId log, RemoteSegment segment) {}

    /**
     * The largest timestamps from an offset on.
     *
     * @param first the block with that offset, whose largest timestamp may be before it
     * @param laterMs of all later blocks; -1 if there are none
     */
    record Timestamps(BlockLocation first, long laterMs) {}

    BlockCatalogue(ReadEnvironment environment, StoreRequests requests, long heapBytes) {
        this.environment = environment;
        this.requests = requests;
        this.pages = new BoundedCache<>(heapBytes / 2);
        this.indexes = new BoundedCache<>(heapBytes / 2);
    }

    private static long heapBytes(List<BlockLocation> blocks) {
        return SEGMENT_HEAP_BYTES
                + blocks.stream()
                        .mapToLong(block -> BLOCK_HEAP_BYTES + block.abortedHeapBytes())
                        .sum();
    }

    RemoteLogId idOf(TopicIdPartition partition) {
        Optional<RemoteTopic> topic = environment.image().get().remote().topic(partition.topicId());
        return new RemoteLogId(partition, topic.isPresent() ? topic.get().generation() : NO_GENERATION);
    }

    /** Returns an empty log if the cluster metadata has no pointer. */
    RemoteLog pointer(RemoteLogId id) {
        return environment
                .image()
                .get()
                .remote()
                .log(id.partition().topicId(), id.partition().partition())
                .filter(_ -> idOf(id.partition()).equals(id))
                .orElse(RemoteLog.NONE);
    }

    /** Whether the remote log has an offset now. The pointer and the log start of a replica change at different moments. */
    boolean contains(RemoteLogId id, long offset) {
        RemoteLog log = pointer(id);
        return log.startOffset() <= offset && offset < log.endOffset();
    }

    static RemoteUnavailableException notContained(RemoteLogId id, long offset) {
        return new RemoteUnavailableException("Offset " + offset + " of "
                + id.partition().topicPartition() + " is not in tiered storage according to this broker's metadata");
    }

    CompletableFuture<BlockLocation> blockAt(RemoteLogId id, long offset) {
        return lookUp(id, reader -> blocksFrom(id, reader, offset).getFirst());
    }

    /** Returns the block with an offset, and the later ones of its segment. */
    private List<BlockLocation> blocksFrom(RemoteLogId id, RemoteLogReader reader, long offset) throws IOException {
        RemoteSegment segment = reader.segmentAt(offset)
                .filter(found -> found.baseOffset() <= offset)
                .orElseThrow(() -> notContained(id, offset));
        return from(blocks(new IndexKey(id, segment)), offset);
    }

    private static List<BlockLocation> from(List<BlockLocation> blocks, long offset) {
        int first = 0;
        while (first < blocks.size() && blocks.get(first).endOffset() <= offset) {
            first++;
        }
        return blocks.subList(first, blocks.size());
    }

    /** Finds the first block with offsets in a range, without its end, that has at least a timestamp. */
    CompletableFuture<Optional<BlockLocation>> firstAtOrAfter(
            RemoteLogId id, long timestampMs, long fromOffset, long toOffset) {
        return lookUp(id, reader -> {
            Optional<RemoteSegment> segment = reader.firstAtOrAfter(timestampMs, fromOffset);
            while (segment.isPresent() && segment.get().baseOffset() < toOffset) {
                for (BlockLocation block : from(blocks(new IndexKey(id, segment.get())), fromOffset)) {
                    if (block.maxTimestampMs() >= timestampMs && block.baseOffset() < toOffset) {
                        return Optional.of(block);
                    }
                }
                segment = reader.firstAtOrAfter(timestampMs, segment.get().endOffset());
            }
            return Optional.empty();
        });
    }

    CompletableFuture<Timestamps> timestampsFrom(RemoteLogId id, long offset) {
        return lookUp(id, reader -> {
            List<BlockLocation> blocks = blocksFrom(id, reader, offset);
            long laterSegmentsMs = reader.withMaxTimestamp(blocks.getLast().endOffset())
                    .map(RemoteSegment::maxTimestampMs)
                    .orElse(-1L);
            return new Timestamps(
                    blocks.getFirst(),
                    blocks.stream()
                            .skip(1)
                            .mapToLong(BlockLocation::maxTimestampMs)
                            .reduce(laterSegmentsMs, Math::max));
        });
    }

    /**
     * Passes on the blocks that follow another one. The indexes of several segments are downloaded at the same time, so that small segments
     * are read ahead as fast as large ones. Failures are left to the reader that needs the block.
     *
     * @param toOffset blocks from here on are left out
     * @param bytes blocks that start so far behind are left out
     */
    void following(BlockLocation block, long toOffset, long bytes, Consumer<BlockLocation> next) {
        RemoteLogId id = block.log();
        ignoreFailure(lookUp(id, reader -> {
            List<BlockLocation> same = blocksFrom(id, reader, block.endOffset() - 1);
            long remaining = offer(same.subList(1, same.size()), toOffset, bytes, next);
            long offset = same.getLast().endOffset();
            for (int i = 0; i < AHEAD_SEGMENTS_MAX && remaining > 0 && offset < toOffset; i++) {
                RemoteSegment segment = reader.segmentAt(offset).orElseThrow(() -> notContained(id, toOffset));
                offerWhenLoaded(new IndexKey(id, segment), toOffset, remaining, next);
                remaining -= segment.sizeInBytes();
                offset = segment.endOffset();
            }
            return offset;
        }));
    }

    private void offerWhenLoaded(IndexKey key, long toOffset, long bytes, Consumer<BlockLocation> next) {
        List<BlockLocation> blocks = indexes.get(key);
        if (blocks != null) {
            offer(blocks, toOffset, bytes, next);
        } else if (!loading.contains(key)) {
            ignoreFailure(lookUp(key.log(), _ -> offer(blocks(key), toOffset, bytes, next)));
        }
    }

    /** Returns the bytes that are left. */
    private static long offer(List<BlockLocation> blocks, long toOffset, long bytes, Consumer<BlockLocation> next) {
        long remaining = bytes;
        for (int i = 0; i < blocks.size() && remaining > 0 && blocks.get(i).baseOffset() < toOffset; i++) {
            next.accept(blocks.get(i));
            remaining -= blocks.get(i).size();
        }
        return remaining;
    }

    private static void ignoreFailure(CompletableFuture<?> lookup) {
        var _ = lookup.whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.debug("Cannot read ahead", failure);
            }
        });
    }

    private <T> CompletableFuture<T> lookUp(RemoteLogId id, IoFunction<RemoteLogReader, T> lookup) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return inCurrentLog(id, lookup);
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                environment.threads().lookups());
    }

    /** A manifest may be deleted as soon as a newer one is committed. */
    private <T> T inCurrentLog(RemoteLogId id, IoFunction<RemoteLogReader, T> lookup) throws IOException {
        while (true) {
            RemoteLog log = pointer(id);
            try {
                return lookup.apply(new RemoteLogReader(log, this::page));
            } catch (MissingObjectException e) {
                if (log.equals(pointer(id))) {
                    throw e;
                }
            }
        }
    }

    private ManifestPage page(String key) throws IOException {
        return pages.getOrLoad(
                key, ManifestPage::heapBytes, () -> requests.run(() -> ManifestPage.read(environment.store(), key)));
    }

    private List<BlockLocation> blocks(IndexKey key) throws IOException {
        return indexes.getOrLoad(key, BlockCatalogue::heapBytes, () -> {
            loading.add(key);
            try {
                SegmentIndex index = requests.run(() -> SegmentIndex.read(environment.store(), key.segment()));
                String data = key.segment().dataKey();
                return index.blocks().stream()
                        .map(block -> new BlockLocation(
                                key.log(),
                                block.baseOffset(),
                                block.endOffset(),
                                block.maxTimestampMs(),
                                new BlockLocation.Bytes(data, block.position(), block.sizeInBytes(), block.crc()),
                                BlockLocation.overlapping(
                                        index.abortedTransactions(), block.baseOffset(), block.endOffset())))
                        .toList();
            } finally {
                loading.remove(key);
            }
        });
    }
}
