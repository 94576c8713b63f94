package io.millrace.quorum.ratis.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.apache.kafka.common.Uuid;

/**
 * The first message of each peer on a connection. The connecting peer sends its handshake; the other one responds with its own or with a
 * rejection. Big-endian; strings as in {@link DataOutputStream#writeUTF}.
 *
 * <pre>
 *  0  magic    8 bytes of ASCII: MRPEERv1 for a handshake, MRPEERno for a rejection
 *  8  cluster  2 x int64                  |  8  kind     int8, see {@link HandshakeRejection.Kind}
 * 24  from     string: id of the sender   |  9  message  string
 *     to       string: id of the receiver
 *     term     int64: latest term in the sender's storage
 *     index    int64: last entry in the sender's storage
 * </pre>
 */
public record Handshake(Uuid cluster, String from, String to, PeerPosition position) {
    public static final long MAGIC = 0x4d525045_45527631L;
    private static final long REJECTION_MAGIC = 0x4d525045_45526e6fL;

    void write(DataOutputStream out) throws IOException {
        out.writeLong(MAGIC);
        out.writeLong(cluster.getMostSignificantBits());
        out.writeLong(cluster.getLeastSignificantBits());
        out.writeUTF(from);
        out.writeUTF(to);
        out.writeLong(position.term());
        out.writeLong(position.index());
        out.flush();
    }

    static void reject(DataOutputStream out, HandshakeRejection rejection) throws IOException {
        out.writeLong(REJECTION_MAGIC);
        out.writeByte(rejection.kind().code());
        out.writeUTF(rejection.message());
        out.flush();
    }

    /** @throws HandshakeRejectedException if the other peer has sent a rejection */
    static Handshake read(DataInputStream in) throws IOException {
        long magic = in.readLong();
        if (magic == REJECTION_MAGIC) {
            throw new HandshakeRejectedException(HandshakeRejection.read(in));
        }
        if (magic != MAGIC) {
            throw new IOException("The other end is not a Millrace broker, or has an incompatible version");
        }
        Uuid cluster = new Uuid(in.readLong(), in.readLong());
        String from = in.readUTF();
        String to = in.readUTF();
        return new Handshake(cluster, from, to, new PeerPosition(in.readLong(), in.readLong()));
    }
}
