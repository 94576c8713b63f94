package io.millrace.quorum.ratis.state;

/** Follows one copy of the committed log, that of Ratis or that of an observer. Called in the order of its entries. */
public interface AppliedStateListener {
    void applied(AppliedState after, QuorumEntry entry, QuorumLogState.Outcome outcome);

    /** A snapshot was loaded, or an entry of Ratis was passed, which changes only the position. */
    void reached(AppliedState after);

    /** The log cannot continue. Called on any thread. */
    void failed(Throwable cause);
}
