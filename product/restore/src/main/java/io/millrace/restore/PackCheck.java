package io.millrace.restore;

import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.restore.ObjectRange;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.SavedSchemas;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds damaged packs by downloading one at a time. Used by one thread. */
public final class PackCheck {
    private static final Logger LOG = LoggerFactory.getLogger(PackCheck.class);

    private final ObjectStore store;
    /** The rest of a round. New packs wait for the next one. The order is random, so that restarts leave no pack out. */
    private final List<String> unchecked = new ArrayList<>();

    private final Set<String> damaged = ConcurrentHashMap.newKeySet();

    public PackCheck(ObjectStore store) {
        this.store = store;
    }

    /** Adds a pack that another check has found damaged. Safe for any thread. */
    public void addDamaged(String key) {
        damaged.add(key);
    }

    /** Checks the next pack, and returns all packs of the partitions and schemas that are known to be damaged. Blocks. */
    public Set<String> checkNext(Collection<SavedPartition> partitions, List<SavedSchemas.Page> schemas) {
        Map<String, List<ObjectRange>> packs = Stream.concat(
                        partitions.stream()
                                .flatMap(partition -> partition.chunks().stream())
                                .map(TailChunk::bytes),
                        schemas.stream().map(SavedSchemas.Page::bytes))
                .distinct()
                .sorted(Comparator.comparingLong(ObjectRange::position))
                .collect(Collectors.groupingBy(ObjectRange::key));
        damaged.retainAll(packs.keySet());
        unchecked.retainAll(packs.keySet());
        if (unchecked.isEmpty()) {
            unchecked.addAll(packs.keySet());
            unchecked.removeAll(damaged);
            Collections.shuffle(unchecked);
        }
        if (!unchecked.isEmpty()) {
            String key = unchecked.removeLast();
            try {
                check(key, packs.getOrDefault(key, List.of()));
            } catch (DamagedObjectException e) {
                LOG.warn("{}. The next restore point uploads its contents again.", e.getMessage());
                damaged.add(key);
            } catch (IOException e) {
                LOG.warn("Cannot check {}. The next round of checks tries again. {}", key, e.getMessage());
            }
        }
        return Set.copyOf(damaged);
    }

    /** Needs one request for an intact pack. A chunk that seems damaged is downloaded again, since the fault may be the network's. */
    private void check(String key, List<ObjectRange> chunks) throws IOException {
        List<ObjectRange> suspects = new ArrayList<>();
        long position = chunks.getFirst().position();
        long end = chunks.getLast().position() + chunks.getLast().size();
        try (InputStream in = store.get(key, position, end - position)) {
            for (ObjectRange chunk : chunks) {
                in.skipNBytes(chunk.position() - position);
                if (Crc32c.of(in.readNBytes(chunk.size())) != chunk.crc()) {
                    suspects.add(chunk);
                }
                position = chunk.position() + chunk.size();
            }
        }
        for (ObjectRange suspect : suspects) {
            var _ = suspect.read(store);
        }
    }
}
