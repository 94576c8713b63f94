package io.millrace.storage.log;

/**
 * The end that a log had before the disk lost its last records.
 *
 * @param offset -1 if nothing is lost
 * @param epochs the leader epochs that the log had then
 */
public record LostEnd(long offset, LeaderEpochs epochs) {
    public static final LostEnd NONE = new LostEnd(-1, LeaderEpochs.NONE);

    /** Returns {@link #NONE} if a log with this end lacks nothing. */
    public LostEnd behind(long endOffset) {
        return offset > endOffset ? this : NONE;
    }

    /** Returns the epochs of a log, followed by those of the records that it has lost behind its end. */
    public LeaderEpochs appendedTo(LeaderEpochs present, long endOffset) {
        LeaderEpochs all = present;
        for (LeaderEpochs.Start start :
                epochs.truncatedTo(offset).startingAt(endOffset).starts()) {
            all = all.isNew(start.epoch()) ? all.with(start.epoch(), start.offset()) : all;
        }
        return all;
    }
}
