package io.millrace.remote.verify;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.log.RemoteLogCheck;
import io.millrace.remote.log.RemoteLogCheck.Depth;
import io.millrace.remote.log.UnreadableRange;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedPartition;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Checks the objects that only restore points need: replaced manifests, and the segments of deleted records and topics. The replicas
 * check those of the current pointers. For one pass on one thread. Blocks.
 */
final class ReplacedPointers {
    private final CheckEnvironment environment;
    private final UnaryOperator<InputStream> downloads;

    /** The intact pointers of the last point, many of which the next one shares. */
    private Set<RemoteLog> intact = Set.of();

    ReplacedPointers(CheckEnvironment environment, UnaryOperator<InputStream> downloads) {
        this.environment = environment;
        this.downloads = downloads;
    }

    Optional<UnreadableRange> firstFault(RestorePoint point, Depth depth) throws IOException {
        Set<RemoteLog> known = intact;
        intact = new HashSet<>();
        for (SavedPartition saved : point.partitions()) {
            RemoteLog log = saved.remote().orElse(RemoteLog.NONE);
            if (!log.isEmpty() && (depth != Depth.LISTING || !known.contains(log))) {
                Optional<UnreadableRange> fault = check(saved, log, depth);
                if (fault.isPresent()) {
                    return fault;
                }
            }
            intact.add(log);
        }
        return Optional.empty();
    }

    private Optional<UnreadableRange> check(SavedPartition saved, RemoteLog log, Depth depth) throws IOException {
        RemoteLog current = environment
                .metadata()
                .image()
                .remote()
                .log(saved.id().topicId(), saved.id().partition())
                .orElse(RemoteLog.NONE);
        if (log.equals(current)) {
            return Optional.empty();
        }
        long start = Math.max(saved.startOffset(), log.startOffset());
        long deletedEnd = current.isEmpty() ? log.endOffset() : current.startOffset();
        var check = new RemoteLogCheck(environment.store(), log, depth, downloads);
        return (start < deletedEnd ? check.run(start, deletedEnd) : check.runOnManifest())
                .stream().findFirst();
    }
}
