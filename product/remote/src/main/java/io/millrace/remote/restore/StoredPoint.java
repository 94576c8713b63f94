package io.millrace.remote.restore;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A restore point in the store.
 *
 * @param pages the places of the pages of its catalogue, by their contents
 * @param erasedTopics the names of the topics that were deleted for good since. The contents lack them
 */
public record StoredPoint(RestorePoint contents, Map<ByteBuffer, ObjectRange> pages, List<String> erasedTopics) {
    /** Returns the keys of the root, and of all objects with its pages, chunks and schemas. */
    public Set<String> keys() {
        PointSummary summary = contents.summary();
        Set<String> keys = new HashSet<>(Set.of(new PointKeys(summary.clusterId()).root(summary.number())));
        pages.values().forEach(page -> keys.add(page.key()));
        contents.partitions()
                .forEach(partition -> partition
                        .chunks()
                        .forEach(chunk -> keys.add(chunk.bytes().key())));
        contents.schemas().pages().forEach(page -> keys.add(page.bytes().key()));
        return keys;
    }
}
