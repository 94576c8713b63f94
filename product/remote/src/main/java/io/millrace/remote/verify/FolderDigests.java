package io.millrace.remote.verify;

import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.Utils;

/**
 * Sums up the keys, sizes and times of the objects in each partition's folder. One listing serves all partitions of a cluster, so an
 * unchanged one needs no request of its own. For one pass on one thread.
 */
final class FolderDigests {
    private final ObjectStore store;
    private final Set<String> listed = new HashSet<>();
    private final Map<String, Long> digests = new HashMap<>();

    FolderDigests(ObjectStore store) {
        this.store = store;
    }

    /** Blocks. */
    long of(Set<String> folders) throws IOException {
        long sum = 0;
        for (String folder : folders) {
            String root = folder.substring(0, folder.indexOf('/') + 1) + "topics/";
            if (!listed.contains(root)) {
                for (var page = store.list(root, "");
                        !page.isEmpty();
                        page = store.list(root, page.getLast().key())) {
                    page.forEach(
                            object -> digests.merge(ObjectNames.folderOf(object.key()), digest(object), Long::sum));
                }
                listed.add(root);
            }
            sum += digests.getOrDefault(folder, 0L);
        }
        return sum;
    }

    private static long digest(ObjectStore.Listed object) {
        CRC32C crc = new CRC32C();
        crc.update(Utils.utf8(object.key() + ' ' + object.sizeInBytes() + ' ' + object.modifiedMs()));
        return crc.getValue() + 1;
    }
}
