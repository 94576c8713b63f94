package io.millrace.server.settings;

import io.millrace.metadata.config.CordonedLogDirs;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.replication.Replication;
import io.millrace.server.settings.ReplicationSettings.Throttles;
import io.millrace.storage.AlterLogDirs;
import java.util.function.Consumer;

/**
 * Applies the dynamic configuration of replicas: throttles, the number of fetchers, and cordoned log directories.
 * Called on the metadata log's thread.
 */
public final class ReplicationUpdates implements Consumer<ConfigValues> {
    private final Replication replication;
    private final AlterLogDirs moves;
    private long logDirMoveRate = Long.MAX_VALUE;

    public ReplicationUpdates(Replication replication, AlterLogDirs moves) {
        this.replication = replication;
        this.moves = moves;
    }

    @Override
    public void accept(ConfigValues values) {
        Throttles throttles = Throttles.of(values);
        replication.throttle(
                throttles.leader(), throttles.follower(), throttles.addedReplicas(), throttles.automaticMoves());
        replication.resizeFetchers(ReplicationSettings.fetchers(values));
        moves.cordon(CordonedLogDirs.of(values)::contains);
        if (throttles.logDirMoves() != logDirMoveRate) {
            logDirMoveRate = throttles.logDirMoves();
            moves.limit(logDirMoveRate);
        }
    }
}
