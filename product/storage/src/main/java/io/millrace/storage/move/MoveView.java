package io.millrace.storage.move;

/**
 * The state of a move, which determines its next step.
 *
 * @param directoryFailed whether source or target is offline
 * @param prepared whether the future log can take batches
 * @param unflushed whether the future log has unflushed batches
 * @param paused whether appends wait
 * @param mayCopy whether the target has space and the limit is not reached
 */
record MoveView(
        boolean cancelled,
        boolean directoryFailed,
        boolean prepared,
        Progress progress,
        boolean unflushed,
        boolean paused,
        boolean mayCopy) {
    /**
     * The progress of the copy.
     *
     * @param copiedTo offset behind the last copied batch
     * @param firstOffset base offset of the source's first segment
     * @param endOffset end offset of the source
     * @param bytesLeft size of the batches that are not copied yet
     */
    record Progress(long copiedTo, long firstOffset, long endOffset, long bytesLeft) {}

    /** Appends are paused when no more than this is left to copy. */
    static final long MAX_PAUSED_BYTES = 1 << 20;

    /** Returns the next step. Limits do not apply while appends wait, because little is left to copy. */
    MoveAction next() {
        if (directoryFailed) {
            return MoveAction.GIVE_UP;
        }
        if (cancelled) {
            return MoveAction.CANCEL;
        }
        if (!prepared || progress.copiedTo < progress.firstOffset) {
            return MoveAction.PREPARE;
        }
        return paused ? nextWhilePaused() : nextWhileRunning();
    }

    private MoveAction nextWhileRunning() {
        if (progress.bytesLeft > 0 && !mayCopy) {
            return MoveAction.REST;
        }
        if (progress.bytesLeft > MAX_PAUSED_BYTES) {
            return MoveAction.COPY;
        }
        return unflushed ? MoveAction.FLUSH : MoveAction.PAUSE;
    }

    private MoveAction nextWhilePaused() {
        if (progress.bytesLeft > 0) {
            return MoveAction.COPY;
        }
        if (progress.copiedTo < progress.endOffset) {
            return MoveAction.SKIP;
        }
        return unflushed ? MoveAction.FLUSH : MoveAction.SWITCH;
    }
}
