package io.millrace.quorum.ratis.peer;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.stream.Stream;

/**
 * Why a peer rejects another one's handshake.
 *
 * @param message for the operator
 */
public record HandshakeRejection(Kind kind, String message) {
    /** The codes are part of the protocol between peers. */
    public enum Kind {
        WRONG_CLUSTER(0),
        /** The address belongs to another peer. */
        WRONG_PEER(1),
        /** The peer's storage lacks entries that the peer has confirmed. */
        OUTDATED(2),
        /** The same, but the peer tries again: the quorum has no leader, and may need it. */
        UNDECIDED(3);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }

        /** Unknown codes count as {@link #WRONG_PEER}, after which the connecting peer only tries again. */
        static Kind of(int code) {
            return Stream.of(values())
                    .filter(kind -> kind.code == code)
                    .findFirst()
                    .orElse(WRONG_PEER);
        }
    }

    static HandshakeRejection read(DataInputStream in) throws IOException {
        Kind kind = Kind.of(in.readUnsignedByte());
        return new HandshakeRejection(kind, in.readUTF());
    }
}
