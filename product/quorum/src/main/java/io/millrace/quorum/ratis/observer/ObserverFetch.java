package io.millrace.quorum.ratis.observer;

import io.millrace.quorum.ratis.peer.PeerPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;

/**
 * An observer's request for the committed entries after its own. Big-endian; strings as in {@link DataOutputStream#writeUTF}.
 *
 * <pre>
 *  0  term            int64
 *  8  index           int64
 * 16  snapshot index  int64
 * 24  snapshot bytes  int32
 * 28  leader          string, empty if unknown
 * </pre>
 *
 * @param end the last entry on the observer's disk
 * @param leader as the observer knows it. A voter that knows another responds at once
 * @param snapshotIndex of a snapshot that the observer has received in part, otherwise -1
 * @param snapshotBytes size of that part
 */
record ObserverFetch(PeerPosition end, Optional<String> leader, long snapshotIndex, int snapshotBytes) {
    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(end.term());
        out.writeLong(end.index());
        out.writeLong(snapshotIndex);
        out.writeInt(snapshotBytes);
        out.writeUTF(leader.orElse(""));
        return bytes.toByteArray();
    }

    static ObserverFetch decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        PeerPosition end = new PeerPosition(in.readLong(), in.readLong());
        long snapshotIndex = in.readLong();
        int snapshotBytes = in.readInt();
        return new ObserverFetch(end, readLeader(in), snapshotIndex, snapshotBytes);
    }

    static Optional<String> readLeader(DataInputStream in) throws IOException {
        return Optional.of(in.readUTF()).filter(leader -> !leader.isEmpty());
    }
}
