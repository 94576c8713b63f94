package io.millrace.quorum.ratis.state;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.codec.MetadataFormatException;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.SubmissionSessions.Session;
import io.millrace.system.Crc32c;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * A snapshot of a {@link QuorumLogState}. Big-endian; strings as in {@link DataOutputStream#writeUTF}.
 *
 * <pre>
 *  0  magic      8 bytes of ASCII, MRMETGRP
 *  8  format     int32, 1
 * 12  length     int32: bytes of the body
 * 16  crc        int32: CRC32C of the body
 * 20  sessions   count int32, then for each: peer string, id int64, first pending int64, count int32, applied sequences int64
 *     positions  count int32, then for each: peer string, term int64, index int64
 *     image      to the end, see {@link ImageCodec}
 * </pre>
 */
public final class SnapshotFormatV1 {
    static final long MAGIC = 0x4d524d45_54475250L;
    static final int FORMAT = 1;
    static final int FORMAT_OFFSET = 8;
    static final int LENGTH_OFFSET = 12;
    static final int CRC_OFFSET = 16;
    static final int BODY_OFFSET = 20;

    private SnapshotFormatV1() {}

    public static byte[] encode(QuorumLogState state) {
        byte[] body = encodeBody(state);
        ByteBuffer bytes = ByteBuffer.allocate(BODY_OFFSET + body.length);
        bytes.putLong(MAGIC)
                .putInt(FORMAT)
                .putInt(body.length)
                .putInt(Crc32c.of(body))
                .put(body);
        return bytes.array();
    }

    private static byte[] encodeBody(QuorumLogState state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(state.sessions().byPeer().size());
            for (Map.Entry<String, Session> session :
                    new TreeMap<>(state.sessions().byPeer()).entrySet()) {
                out.writeUTF(session.getKey());
                writeSession(out, session.getValue());
            }
            QuorumEntryCodec.writePositions(out, state.positions());
            out.write(ImageCodec.encode(state.image()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void writeSession(DataOutputStream out, Session session) throws IOException {
        out.writeLong(session.id());
        out.writeLong(session.firstPending());
        out.writeInt(session.applied().size());
        for (long sequence : new TreeSet<>(session.applied())) {
            out.writeLong(sequence);
        }
    }

    /** @throws MetadataFormatException if the snapshot is damaged or from a newer version of Millrace */
    public static QuorumLogState decode(byte[] bytes) {
        checkHeader(bytes);
        try (DataInputStream in =
                new DataInputStream(new ByteArrayInputStream(bytes, BODY_OFFSET, bytes.length - BODY_OFFSET))) {
            PMap<String, Session> sessions = HashTreePMap.empty();
            int count = in.readInt();
            for (int i = 0; i < count; i++) {
                sessions = sessions.plus(in.readUTF(), readSession(in));
            }
            PMap<String, PeerPosition> positions = HashTreePMap.from(QuorumEntryCodec.readPositions(in));
            ClusterImage image = ImageCodec.decode(ByteBuffer.wrap(in.readAllBytes()));
            return new QuorumLogState(image, new SubmissionSessions(sessions), positions);
        } catch (IOException e) {
            throw new MetadataFormatException("The snapshot of " + bytes.length + " bytes is incomplete: " + e);
        }
    }

    private static void checkHeader(byte[] bytes) {
        ByteBuffer header = ByteBuffer.wrap(bytes);
        if (bytes.length < BODY_OFFSET || header.getLong() != MAGIC) {
            throw new MetadataFormatException("The file is not a metadata snapshot: it does not start with MRMETGRP");
        }
        if (header.getInt(FORMAT_OFFSET) != FORMAT) {
            throw new MetadataFormatException("The snapshot has format " + header.getInt(FORMAT_OFFSET) + " instead of "
                    + FORMAT + ": it was written by a newer Millrace, or is damaged");
        }
        int length = bytes.length - BODY_OFFSET;
        if (header.getInt(LENGTH_OFFSET) != length
                || header.getInt(CRC_OFFSET) != Crc32c.of(ByteBuffer.wrap(bytes, BODY_OFFSET, length))) {
            throw new MetadataFormatException("The snapshot is damaged: its checksum or length is wrong");
        }
    }

    private static Session readSession(DataInputStream in) throws IOException {
        long id = in.readLong();
        long firstPending = in.readLong();
        PSet<Long> applied = HashTreePSet.empty();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            applied = applied.plus(in.readLong());
        }
        return new Session(id, firstPending, applied);
    }
}
