package io.millrace.find.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.find.FindQuery;
import io.millrace.find.match.RecordCriteria;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class FilterCacheTest {
    private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 1), 0, "orders");
    private static final FilterCache.Version VERSION = new FilterCache.Version(ORDERS, 3, new Object());
    private static final int BYTES_MAX = 10_000;

    private final AtomicLong nanos = new AtomicLong();
    private final FilterCache cache = new FilterCache(BYTES_MAX, nanos::get);

    private static FilteredBlock block(long start, long end) {
        return new FilteredBlock(start, end, 0, 0, 0, new TermFilter(new long[0], 0, 6_400), 0, false, Map.of());
    }

    private static WantedTerms wanted(String key) {
        var query = new FindQuery("", key, "", List.of(), "", List.of(), Optional.empty(), Optional.empty(), false, 1);
        return WantedTerms.of(RecordCriteria.of(
                        query, new SchemaCache(new RegistryClient(_ -> new RegistryResponse(404, "{}")))))
                .orElseThrow();
    }

    @Test
    void forgetsALogWhoseRecordsMayHaveChanged() {
        for (FilterCache.Version changed : List.of(
                new FilterCache.Version(ORDERS, 4, VERSION.history()),
                new FilterCache.Version(ORDERS, 3, new Object()),
                new FilterCache.Version(new TopicIdPartition(new Uuid(2, 2), 0, "orders"), 3, VERSION.history()))) {
            cache.put(VERSION, block(0, 10), 0);

            assertThat(cache.firstFrom(VERSION, 9)).isPresent();
            assertThat(cache.firstFrom(changed, 9)).isEmpty();
        }
    }

    @Test
    void replacesOverlappingAndDeletedBlocks() {
        LongStream.range(0, 4).forEach(i -> cache.put(VERSION, block(10 * i, 10 * i + 10), 0));
        long before = cache.sizeInBytes();
        cache.put(VERSION, block(15, 30), 10);

        assertThat(cache.firstFrom(VERSION, 0).orElseThrow().startOffset()).isEqualTo(15);
        assertThat(cache.firstFrom(VERSION, 30).orElseThrow().startOffset()).isEqualTo(30);
        assertThat(cache.sizeInBytes()).isEqualTo(before - 2 * block(0, 1).heapBytes());
    }

    @Test
    void fullCacheKeepsWhatIsInUseAndDropsWhatIsIdle() {
        var other = new FilterCache.Version(new TopicIdPartition(new Uuid(1, 1), 1, "orders"), 0, new Object());
        LongStream.range(0, 100).forEach(i -> cache.put(VERSION, block(i, i + 1), 0));
        cache.put(other, block(0, 1), 0);

        assertThat(cache.sizeInBytes()).isLessThanOrEqualTo(BYTES_MAX);
        assertThat(cache.firstFrom(VERSION, 0).orElseThrow().startOffset()).isZero();
        assertThat(cache.firstFrom(other, 0)).isEmpty();

        nanos.addAndGet(FilterCache.IDLE_NANOS);
        cache.put(other, block(0, 1), 0);
        assertThat(cache.firstFrom(other, 0)).isPresent();
        assertThat(cache.firstFrom(VERSION, 0)).isEmpty();
    }

    @Test
    void filterHasAllItsKeysAndFewOthersInAHundredthOfTheBytes() {
        SimpleRecord[] records = IntStream.range(0, 5_000)
                .mapToObj(i -> new SimpleRecord(i, Utils.utf8(Integer.toString(i)), new byte[200]))
                .toArray(SimpleRecord[]::new);
        ByteBuffer batch = MemoryRecords.withRecords(Compression.NONE, records).buffer();
        var indexer = new BlockIndexer(wanted("none"));

        assertThat(new BlockIndexer(wanted("4711")).addIfUnwanted(batch)).isFalse();
        assertThat(indexer.addIfUnwanted(batch)).isTrue();
        FilteredBlock block = indexer.finish(0, 5_000, batch.limit()).orElseThrow();
        assertThat(block.heapBytes()).isLessThan(batch.limit() / 100);
        assertThat(IntStream.range(0, 5_000))
                .allMatch(i -> wanted(Integer.toString(i)).mayBeIn(block));
        assertThat(IntStream.range(5_000, 10_000)
                        .filter(i -> wanted(Integer.toString(i)).mayBeIn(block)))
                .hasSizeLessThan(25);
    }

    @Test
    void blockIsNotUsedForKeysOnceTheirSchemaIdStandsForAnotherSchema() {
        var schemas = Map.<SchemaId, Long>of(new SchemaId.Numeric(1), 17L);
        var block = new FilteredBlock(0, 1, 0, 0, 0, new TermFilter(new long[0], 0, 0), 0, false, schemas);

        assertThat(wanted("4711").canUse(block)).isFalse();
        assertThat(wanted("4711").canUse(block(0, 1))).isTrue();
    }
}
