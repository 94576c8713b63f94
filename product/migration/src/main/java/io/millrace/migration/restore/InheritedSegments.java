package io.millrace.migration.restore;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.migration.MigrationException;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.remote.log.RemoteLogCheck;
import io.millrace.remote.log.UnreadableRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.kafka.common.TopicPartition;

/** Checks the remote segments of a restore point, which the target reads in place. Changes nothing. */
record InheritedSegments(PointSource source, PartitionWorkers workers) {
    private static final int NAMED_RANGES_MAX = 20;

    /**
     * Describes the records that cannot be read.
     *
     * @param downloads whether to compare all segments with their checksums, instead of only looking for them
     */
    List<String> losses(Collection<TopicPartition> partitions, boolean downloads) {
        Set<String> found = new ConcurrentSkipListSet<>();
        workers.run("Checking the remote segments", ranges(partitions), (range, progress) -> {
            check(range, downloads)
                    .forEach(lost -> found.add(lost.describe(range.partition())
                            + " Consumers cannot pass these offsets. Put the objects back, or delete the records before offset "
                            + lost.endOffset() + '.'));
            progress.advanced(range.offsets(), List.of());
        });
        List<String> named =
                new ArrayList<>(found.stream().limit(NAMED_RANGES_MAX).toList());
        if (found.size() > named.size()) {
            named.add("Further ranges that cannot be read: " + (found.size() - named.size())
                    + ". 'millrace cluster verify' names them.");
        }
        return named;
    }

    /** Returns the remote offsets of those partitions that have a pointer. */
    List<PartitionRange> ranges(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .map(source::partition)
                .filter(saved -> saved.remote().isPresent())
                .map(saved -> new PartitionRange(
                        saved.id().topicPartition(),
                        Math.min(saved.startOffset(), saved.tailOffset()),
                        saved.tailOffset(),
                        false))
                .toList();
    }

    List<UnreadableRange> check(PartitionRange range, boolean downloads) {
        RemoteLog log = source.partition(range.partition()).remote().orElseThrow();
        RemoteLogCheck.Depth depth = downloads ? RemoteLogCheck.Depth.RECORDS : RemoteLogCheck.Depth.LISTING;
        try {
            return new RemoteLogCheck(source.store(), log, depth, bytes -> bytes).run(range.start(), range.end());
        } catch (IOException e) {
            throw new MigrationException(
                    "Cannot check the remote segments of " + range.partition() + ": " + e.getMessage()
                            + ". Nothing was changed.",
                    e);
        }
    }
}
