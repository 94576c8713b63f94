package io.millrace.storage.move;

/** The next step of a {@link LogDirMove}. */
enum MoveAction {
    /** Create the future log, or start it again because the existing one is useless. */
    PREPARE,
    /** Copy some batches. */
    COPY,
    /** Flush the future log. */
    FLUSH,
    /** Pause appends, so that the last batches can be copied. */
    PAUSE,
    /** Let the future log end where the source does, although compaction has removed the last batches before that. */
    SKIP,
    /** Replace the source by the future log. */
    SWITCH,
    /** Keep the source, and delete the future log. */
    CANCEL,
    /** Keep the source and leave all files as they are, because a directory has failed. */
    GIVE_UP,
    /** Wait, because the target has no space or the limit is reached. */
    REST
}
