package io.millrace.quorum.local;

/**
 * Sizes at which the local metadata log writes snapshots, and limits of its queue.
 *
 * @param rollBytes size of a command file from which a snapshot replaces it, unless the last snapshot was larger
 * @param rollCommands number of commands from which a snapshot replaces them
 * @param closeCommands number of commands from which closing writes a snapshot, so that the next start has little to replay
 * @param queuedBytes maximum size of the pending commands
 * @param batchBytes maximum size of one write
 */
record LogLimits(long rollBytes, int rollCommands, int closeCommands, long queuedBytes, long batchBytes) {
    static final LogLimits DEFAULTS = new LogLimits(4 << 20, 10_000, 1_000, 64 << 20, 4 << 20);
}
