package io.millrace.remote.restore;

import io.millrace.remote.catalogue.CatalogueInput;
import io.millrace.remote.catalogue.CatalogueOutput;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** Writes, reads and deletes the restore points of one cluster. Safe for any thread. All calls block. */
public final class PointStore {
    /** A change rewrites only the page with the changed entry. */
    private static final int ENTRIES_PER_PAGE = 1_000;

    private static final int PAGES_MAX = 64;

    private final ObjectStore store;
    private final PointKeys keys;

    public PointStore(ObjectStore store, Uuid clusterId) {
        this.store = store;
        this.keys = new PointKeys(clusterId);
    }

    /** Returns the sizes of all objects of the cluster's points, by key. */
    public Map<String, Long> objects() throws IOException {
        return list(keys.folder());
    }

    /** Returns the numbers of the points, newest first. */
    public List<Long> numbers() throws IOException {
        return list(keys.roots()).keySet().stream()
                .flatMap(key -> PointKeys.number(key).stream().boxed())
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private Map<String, Long> list(String prefix) throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        for (var page = store.list(prefix, "");
                !page.isEmpty();
                page = store.list(prefix, page.getLast().key())) {
            page.forEach(object -> sizes.put(object.key(), object.sizeInBytes()));
        }
        return sizes;
    }

    /**
     * Writes the catalogue of a point whose chunks are in the store, and then its root.
     *
     * @param earlierPages are referred to instead of being written again
     */
    public StoredPoint write(RestorePoint point, Map<ByteBuffer, ObjectRange> earlierPages) throws IOException {
        long number = point.summary().number();
        PageWriter pages =
                new PageWriter(new PackWriter(store, keys, number, Runnable::run, bytes -> bytes), earlierPages);
        ObjectRange metadata = pages.add(point.metadata(), PointFormatV1::writeMetadata);
        List<ObjectRange> partitions = pages.addAll(
                point.partitions().stream()
                        .sorted(Comparator.comparing(SavedPartition::id, PointFormatV1.BY_NAME))
                        .toList(),
                partition -> partition.id().topic(),
                PointFormatV1::writePartitions);
        List<ObjectRange> groups = pages.addAll(
                point.groups().stream()
                        .sorted(Comparator.comparing(SavedGroup::id))
                        .toList(),
                SavedGroup::id,
                PointFormatV1::writeGroups);
        pages.packs.finish();
        var root = new PointFormatV1.Root(point.summary(), metadata, partitions, groups);
        PointFormatV2.write(store, keys.root(number), new PointFormatV2.Root(root, point.schemas()));
        return new StoredPoint(point, pages.used, List.of());
    }

    /** @param earlier are referred to instead of being written again */
    public SavedSchemas.Writer schemaWriter(long number, List<SavedSchemas.Page> earlier) {
        return new SavedSchemas.Writer(new PackWriter(store, keys, number, Runnable::run, bytes -> bytes), earlier);
    }

    static byte[] deflate(byte[] bytes) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream deflater = new DeflaterOutputStream(compressed)) {
            deflater.write(bytes);
        }
        return compressed.toByteArray();
    }

    static ByteBuffer inflate(ByteBuffer compressed) throws IOException {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(Utils.toArray(compressed)))) {
            return ByteBuffer.wrap(in.readAllBytes());
        }
    }

    private static final class PageWriter {
        private final PackWriter packs;
        private final Map<ByteBuffer, ObjectRange> earlier;
        private final Map<ByteBuffer, ObjectRange> used = new HashMap<>();

        PageWriter(PackWriter packs, Map<ByteBuffer, ObjectRange> earlier) {
            this.packs = packs;
            this.earlier = earlier;
        }

        <T> List<ObjectRange> addAll(
                List<T> entries, Function<T, String> name, BiConsumer<CatalogueOutput, List<T>> encoder)
                throws IOException {
            int count = Integer.highestOneBit(Math.clamp(entries.size() / ENTRIES_PER_PAGE, 1, PAGES_MAX));
            Map<Integer, List<T>> byPage = entries.stream()
                    .collect(Collectors.groupingBy(
                            entry -> Math.floorMod(name.apply(entry).hashCode(), count),
                            TreeMap::new,
                            Collectors.toList()));
            List<ObjectRange> ranges = new ArrayList<>();
            for (List<T> page : byPage.values()) {
                ranges.add(add(page, encoder));
            }
            return ranges;
        }

        <T> ObjectRange add(T contents, BiConsumer<CatalogueOutput, T> encoder) throws IOException {
            CatalogueOutput out = new CatalogueOutput();
            encoder.accept(out, contents);
            byte[] page = deflate(Utils.toArray(out.bytes()));
            ObjectRange range = earlier.get(ByteBuffer.wrap(page));
            if (range == null) {
                range = packs.add(page);
            }
            used.put(ByteBuffer.wrap(page), range);
            return range;
        }
    }

    /** @throws DamagedObjectException if the root is missing or damaged */
    public PointSummary summary(long number) throws IOException {
        return root(number).first().summary();
    }

    /** @throws DamagedObjectException if the root or a page is missing or damaged. Chunks and schemas are not read */
    public StoredPoint read(long number) throws IOException {
        PointFormatV2.Root whole = root(number);
        PointFormatV1.Root root = whole.first();
        Map<ByteBuffer, ObjectRange> pages = new HashMap<>();
        SavedMetadata metadata = PointFormatV1.metadata(page(root.metadata(), pages));
        List<SavedPartition> partitions = new ArrayList<>();
        for (ObjectRange page : root.partitions()) {
            partitions.addAll(PointFormatV1.partitions(page(page, pages)));
        }
        List<SavedGroup> groups = new ArrayList<>();
        for (ObjectRange page : root.groups()) {
            groups.addAll(PointFormatV1.groups(page(page, pages)));
        }
        Set<Uuid> erased = PointKeys.topicIds(list(keys.erased(number)).keySet(), keys.erased(number));
        List<String> erasedNames = metadata.topics().stream()
                .filter(topic -> erased.contains(topic.id()))
                .map(SavedMetadata.SavedTopic::name)
                .toList();
        var point = new RestorePoint(root.summary(), metadata, partitions, groups, whole.schemas());
        return new StoredPoint(point.without(erased), pages, erasedNames);
    }

    private CatalogueInput page(ObjectRange range, Map<ByteBuffer, ObjectRange> pages) throws IOException {
        ByteBuffer compressed = range.read(store);
        pages.put(compressed, range);
        return new CatalogueInput(inflate(compressed));
    }

    /** Reads a root that seems damaged once more: a point is given up for that. */
    private PointFormatV2.Root root(long number) throws IOException {
        try {
            return readRoot(keys.root(number));
        } catch (DamagedObjectException first) {
            return readRoot(keys.root(number));
        }
    }

    private PointFormatV2.Root readRoot(String key) throws IOException {
        try {
            return PointFormatV2.read(store, key);
        } catch (MissingObjectException e) {
            throw new DamagedObjectException(key, "it is missing");
        }
    }

    /**
     * Deletes the unused objects that points before a number have written. Roots go first, so that none is left without its objects.
     *
     * @param used the keys of all kept points
     */
    public void deleteUnused(Set<String> listed, Set<String> used, long beforeNumber) throws IOException {
        Map<Boolean, List<String>> byIsRoot = listed.stream()
                .filter(key -> !used.contains(key) && PointKeys.number(key).orElse(Long.MAX_VALUE) < beforeNumber)
                .collect(Collectors.partitioningBy(key -> key.startsWith(keys.roots())));
        for (boolean roots : List.of(true, false)) {
            List<String> unused = byIsRoot.getOrDefault(roots, List.of());
            if (!unused.isEmpty()) {
                store.delete(unused);
            }
        }
    }
}
