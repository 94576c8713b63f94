package io.millrace.storage.append;

import io.millrace.storage.cache.CacheAllowance;
import io.millrace.storage.flush.Flusher;
import io.millrace.storage.log.Volume;
import io.millrace.storage.maintenance.LogMaintenance;

/**
 * The workers of one log directory that its logs pass work to.
 *
 * @param volume the state of the directory
 * @param appender writes batches
 * @param openWriters limits how many files are open for appends
 * @param flusher makes written batches durable
 * @param maintenance writes checkpoints and deletes files
 * @param cache limits the bulk data that stays in the page cache
 */
public record LogDirWorkers(
        Volume volume,
        Appender appender,
        OpenWriters openWriters,
        Flusher flusher,
        LogMaintenance maintenance,
        CacheAllowance cache) {}
