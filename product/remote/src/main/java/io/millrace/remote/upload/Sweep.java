package io.millrace.remote.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ForgetRemoteFolder;
import io.millrace.metadata.MetadataCommand.RemoteSweep;
import io.millrace.metadata.remote.CommittedLog;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.log.OrphanSegments;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A search for objects that no image from some version on refers to. It lists only one folder of this cluster, so it never finds
 * inherited objects, and it skips names that Millrace does not make.
 */
sealed interface Sweep {
    /** Returns the version of the first image that needs none of the objects. */
    long version();

    /** Blocks. */
    Garbage search(ObjectStore store) throws IOException;

    /** Returns the highest base version that this cluster can have written in the folder; empty if the sweep is obsolete. */
    Optional<Long> newestOwnVersion(ClusterImage image);

    /** Records in the metadata that the sweep is complete. */
    CompletableFuture<?> finish(UploadServices services);

    /**
     * Finds expired segments, replaced manifests, and the objects of attempts that were not committed. An object that is based on an
     * older pointer, and that this pointer does not refer to, can never be committed. It lists only the offsets that the start and the end
     * of the log have passed since the last sweep.
     */
    record OfPartition(LedPartition partition, CommittedLog pointer, long sweptStart, long sweptEnd) implements Sweep {
        @Override
        public long version() {
            return pointer.version();
        }

        @Override
        public Garbage search(ObjectStore store) throws IOException {
            RemoteLog log = pointer.log();
            ManifestPages pages = ManifestPages.of(store);
            if (!log.isEmpty()) {
                // If it is missing, another cluster may own the folder now.
                var _ = pages.read(log.manifest());
            }
            RemoteLogReader reader = new RemoteLogReader(log, pages);
            OrphanSegments orphans = new OrphanSegments(store, log, pages);
            Garbage garbage = new Garbage();
            String folder = partition.folder();
            Visitor collect = (key, name) -> {
                garbage.seen(name.baseVersion());
                if (!garbage.isFull()
                        && name.baseVersion() < version()
                        && !reader.refersTo(key, name.endOffset())
                        && !orphans.keeps(key, name.endOffset())) {
                    garbage.add(key);
                }
                return true;
            };
            list(store, folder, ObjectNames.before(folder, sweptEnd), collect);
            if (log.startOffset() > sweptStart && sweptEnd > 0) {
                long lastEnd = Math.min(log.startOffset(), sweptEnd - 1);
                list(
                        store,
                        folder,
                        "",
                        (key, name) -> name.endOffset() <= lastEnd && !garbage.isFull() && collect.visit(key, name));
            }
            return garbage;
        }

        @Override
        public Optional<Long> newestOwnVersion(ClusterImage image) {
            int index = partition.id().partition();
            return image.remote()
                    .topic(partition.id().topicId())
                    .filter(topic -> topic.folder(index).equals(partition.folder()))
                    .map(topic -> topic.versionOf(index));
        }

        @Override
        public CompletableFuture<?> finish(UploadServices services) {
            return services.recordSweep(
                    new RemoteSweep(partition.id().topicId(), partition.id().partition(), version()));
        }
    }

    /** Finds all objects of a topic that is deleted for good, or whose tiered storage was turned off. */
    record OfFolder(String folder, long version) implements Sweep {
        @Override
        public Garbage search(ObjectStore store) throws IOException {
            Garbage garbage = new Garbage();
            list(store, folder, "", (key, name) -> {
                garbage.seen(name.baseVersion());
                if (!garbage.isFull()) {
                    garbage.add(key);
                }
                return !garbage.isFull();
            });
            return garbage;
        }

        @Override
        public Optional<Long> newestOwnVersion(ClusterImage image) {
            return Optional.ofNullable(image.remote().discarded().get(folder));
        }

        @Override
        public CompletableFuture<?> finish(UploadServices services) {
            return services.environment
                    .metadata()
                    .submit(new ForgetRemoteFolder(folder))
                    .whenCompleteAsync((_, _) -> {}, services::execute);
        }
    }

    /** Receives the objects of a listing. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether to go on. */
        boolean visit(String key, ObjectNames.Parsed name) throws IOException;
    }

    private static void list(ObjectStore store, String folder, String after, Visitor visitor) throws IOException {
        for (List<ObjectStore.Listed> page = store.list(folder, after);
                !page.isEmpty();
                page = store.list(folder, page.getLast().key())) {
            for (ObjectStore.Listed object : page) {
                Optional<ObjectNames.Parsed> name = ObjectNames.parse(object.key());
                if (name.isPresent() && !visitor.visit(object.key(), name.get())) {
                    return;
                }
            }
        }
    }
}
