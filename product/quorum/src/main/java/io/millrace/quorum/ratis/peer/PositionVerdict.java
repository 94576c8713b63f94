package io.millrace.quorum.ratis.peer;

/** The decision about the position in a peer's handshake. */
public enum PositionVerdict {
    ACCEPT,

    /** The peer is an older copy, and is accepted from now on. */
    EXCUSE,

    /** The peer is an older copy, and tries again. It may be needed for a majority. */
    WAIT,

    /** The peer is an older copy, and has to be replaced. */
    REJECT
}
