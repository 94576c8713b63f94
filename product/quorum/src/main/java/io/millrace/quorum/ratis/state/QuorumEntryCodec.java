package io.millrace.quorum.ratis.state;

import io.millrace.metadata.codec.MetadataFormatException;
import io.millrace.quorum.ratis.peer.PeerPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes and decodes entries of the Raft log. Big-endian; strings as in {@link DataOutputStream#writeUTF}.
 *
 * <pre>
 * 0  format  int8, 1
 * 1  kind    int8
 *    1 submission: peer string, session int64, sequence int64, first pending int64, then the command
 *    2 heartbeat: count int32, then for each peer: id string, term int64, index int64
 *    3 submission for one term, from feature level 3 on: peer string, session int64, sequence int64, first pending int64, term int64, then the
 *      command
 * </pre>
 */
public final class QuorumEntryCodec {
    /** Maximum size of a submission without its command. Peer ids are short. */
    public static final int MAX_SUBMISSION_OVERHEAD = 256;

    private static final int FORMAT = 1;
    private static final int SUBMISSION = 1;
    private static final int HEARTBEAT = 2;
    private static final int SUBMISSION_FOR_TERM = 3;

    private QuorumEntryCodec() {}

    public static byte[] encode(QuorumEntry entry) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            switch (entry) {
                case QuorumEntry.Submission submission -> writeSubmission(out, submission);
                case QuorumEntry.Heartbeat heartbeat -> {
                    out.writeByte(HEARTBEAT);
                    writePositions(out, heartbeat.positions());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void writeSubmission(DataOutputStream out, QuorumEntry.Submission submission) throws IOException {
        boolean hasTerm = submission.term() != QuorumEntry.ANY_TERM;
        out.writeByte(hasTerm ? SUBMISSION_FOR_TERM : SUBMISSION);
        out.writeUTF(submission.peer());
        out.writeLong(submission.session());
        out.writeLong(submission.sequence());
        out.writeLong(submission.firstPending());
        if (hasTerm) {
            out.writeLong(submission.term());
        }
        ByteBuffer command = submission.command().duplicate();
        byte[] bytes = new byte[command.remaining()];
        command.get(bytes);
        out.write(bytes);
    }

    static void writePositions(DataOutputStream out, Map<String, PeerPosition> positions) throws IOException {
        out.writeInt(positions.size());
        for (Map.Entry<String, PeerPosition> position : new TreeMap<>(positions).entrySet()) {
            out.writeUTF(position.getKey());
            out.writeLong(position.getValue().term());
            out.writeLong(position.getValue().index());
        }
    }

    /** @throws MetadataFormatException if the entry is damaged or from a newer version of Millrace */
    public static QuorumEntry decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int format = in.readByte();
            int kind = in.readByte();
            if (format != FORMAT || kind < SUBMISSION || kind > SUBMISSION_FOR_TERM) {
                throw new MetadataFormatException("A metadata entry of format " + format + " and kind " + kind
                        + " was written by a newer Millrace");
            }
            return kind == HEARTBEAT
                    ? new QuorumEntry.Heartbeat(readPositions(in))
                    : readSubmission(in, kind == SUBMISSION_FOR_TERM);
        } catch (IOException e) {
            throw new MetadataFormatException("A metadata entry of " + bytes.length + " bytes is incomplete: " + e);
        }
    }

    private static QuorumEntry.Submission readSubmission(DataInputStream in, boolean hasTerm) throws IOException {
        String peer = in.readUTF();
        long session = in.readLong();
        long sequence = in.readLong();
        long firstPending = in.readLong();
        long term = hasTerm ? in.readLong() : QuorumEntry.ANY_TERM;
        ByteBuffer command = ByteBuffer.wrap(in.readAllBytes());
        return new QuorumEntry.Submission(peer, session, sequence, firstPending, term, command);
    }

    static Map<String, PeerPosition> readPositions(DataInputStream in) throws IOException {
        Map<String, PeerPosition> positions = new TreeMap<>();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            String peer = in.readUTF();
            positions.put(peer, new PeerPosition(in.readLong(), in.readLong()));
        }
        return positions;
    }
}
