package io.millrace.broker.cluster.join;

import io.millrace.system.HostAddresses;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks which process answers at an address. The copy of a data directory has the ids of the original, and often its advertised address.
 * The request is the magic alone. Big endian.
 *
 * <pre>
 *  0  magic      8 bytes of ASCII: MRPEwho1
 *  8  process    2 x int64: random for each start
 * 24  directory  2 x int64: the id with which the broker is a member, or asks to become one. Zeros if it has none yet
 * </pre>
 */
public record IdentityProbe(Uuid process, Uuid directory) {
    static final long MAGIC = 0x4d525045_77686f31L;

    private static final Logger LOG = LoggerFactory.getLogger(IdentityProbe.class);
    private static final int TIMEOUT_MS = 3_000;

    /** Empty if nothing answers. Blocks. */
    public static Optional<IdentityProbe> ask(Supplier<Socket> sockets, String address) {
        try (Socket socket = sockets.get()) {
            socket.connect(HostAddresses.OF_PROCESS.resolve(address), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            out.writeLong(MAGIC);
            out.flush();
            DataInputStream in = new DataInputStream(socket.getInputStream());
            if (in.readLong() == MAGIC) {
                Uuid process = new Uuid(in.readLong(), in.readLong());
                return Optional.of(new IdentityProbe(process, new Uuid(in.readLong(), in.readLong())));
            }
        } catch (IOException e) {
            LOG.debug("{} does not say which broker it is", address, e);
        }
        return Optional.empty();
    }

    void answer(Socket socket) throws IOException {
        var _ = new DataInputStream(socket.getInputStream()).readLong();
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeLong(MAGIC);
        out.writeLong(process.getMostSignificantBits());
        out.writeLong(process.getLeastSignificantBits());
        out.writeLong(directory.getMostSignificantBits());
        out.writeLong(directory.getLeastSignificantBits());
        out.flush();
    }
}
