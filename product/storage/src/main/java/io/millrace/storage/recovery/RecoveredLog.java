package io.millrace.storage.recovery;

import io.millrace.storage.log.LogState;
import io.millrace.storage.log.UnstableTransactions;
import io.millrace.storage.producer.ProducerStates;
import java.util.List;

/**
 * A log as recovery found it on disk.
 *
 * @param replayedBytes bytes behind the last producer snapshot, which had to be read
 */
public record RecoveredLog(
        LogState state,
        ProducerStates producers,
        UnstableTransactions unstable,
        long replayedBytes,
        List<DamagedFiles.Kept> damagedFiles) {}
