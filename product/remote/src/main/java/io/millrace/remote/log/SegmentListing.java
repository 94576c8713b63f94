package io.millrace.remote.log;

import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.util.TreeMap;

/** Looks up the sizes of the objects of segments, in the order of their offsets. Holds one page of a listing. Used by one thread. */
final class SegmentListing {
    static final long MISSING = -1;

    private final ObjectStore store;
    private final TreeMap<String, Long> page = new TreeMap<>();
    private String folder = "";
    private String after = "";

    SegmentListing(ObjectStore store) {
        this.store = store;
    }

    long sizeOf(String key) throws IOException {
        if (!ObjectNames.folderOf(key).equals(folder) || key.compareTo(after) <= 0 || isBehindPage(key)) {
            folder = ObjectNames.folderOf(key);
            load(key.substring(0, key.length() - 1));
        }
        while (isBehindPage(key)) {
            load(page.lastKey());
        }
        return page.getOrDefault(key, MISSING);
    }

    private boolean isBehindPage(String key) {
        return !page.isEmpty() && key.compareTo(page.lastKey()) > 0;
    }

    private void load(String afterKey) throws IOException {
        after = afterKey;
        page.clear();
        store.list(folder, after).forEach(object -> page.put(object.key(), object.sizeInBytes()));
    }
}
