package io.millrace.quorum.ratis;

import io.millrace.metadata.codec.MetadataFormatException;

/** Types of requests between peers. The bodies are messages of Ratis, up to {@link #TRANSFER_LEADERSHIP}. The codes are part of the protocol. */
enum PeerRequestType {
    REQUEST_VOTE(1),
    APPEND_ENTRIES(2),
    INSTALL_SNAPSHOT(3),
    START_ELECTION(4),
    SUBMIT(5),
    SET_CONFIGURATION(6),
    TRANSFER_LEADERSHIP(7),
    /** For the {@link ControllerRequestHandler}. */
    CONTROLLER(8),
    /** An observer's request for committed entries. */
    FETCH(9),
    /** The leader's request that an observer fetches from it. */
    ANNOUNCE(10);

    private final byte code;

    PeerRequestType(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    static PeerRequestType of(byte code) {
        for (PeerRequestType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        throw new MetadataFormatException(
                "Another broker has sent a request of unknown type " + code + ". Does it run a newer Millrace?");
    }
}
