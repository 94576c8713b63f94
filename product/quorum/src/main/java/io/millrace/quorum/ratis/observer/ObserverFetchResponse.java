package io.millrace.quorum.ratis.observer;

import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The response to an {@link ObserverFetch}. Big-endian; strings as in {@link DataOutputStream#writeUTF}.
 *
 * <pre>
 * leader string, term int64, changing int8, count int32, members [peer string, address string, votes int8], needs Raft int8, kind int8
 *   0 no voter: nothing
 *   1 entries: see {@link CommittedEntry}
 *   2 part of a snapshot: term int64, index int64, size int32, offset int32, then the bytes, see {@link SnapshotFormatV1}
 *   3 other history: nothing
 * </pre>
 *
 * @param view of the responding broker
 * @param needsRaft false if the leader responds, and neither counts the observer as a member of the group nor is making it one
 */
record ObserverFetchResponse(QuorumView view, boolean needsRaft, Content content) {
    private static final int NO_VOTER = 0;
    private static final int ENTRIES = 1;
    private static final int SNAPSHOT_PART = 2;
    private static final int OTHER_HISTORY = 3;

    /** What follows the observer's last entry. */
    sealed interface Content {}

    /** The responding broker is an observer itself. */
    record NoVoter() implements Content {}

    /** The observer's last entry contradicts the committed ones, so nothing can follow it. */
    record OtherHistory() implements Content {}

    /** Empty if there are no new ones. */
    record Entries(List<CommittedEntry> entries) implements Content {}

    /** @param size of the whole snapshot */
    record SnapshotPart(PeerPosition position, int size, int offset, ByteBuffer bytes) implements Content {}

    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        writeView(out);
        out.writeBoolean(needsRaft);
        switch (content) {
            case NoVoter _ -> out.writeByte(NO_VOTER);
            case OtherHistory _ -> out.writeByte(OTHER_HISTORY);
            case Entries entries -> {
                out.writeByte(ENTRIES);
                out.write(CommittedEntry.encode(entries.entries));
            }
            case SnapshotPart part -> {
                out.writeByte(SNAPSHOT_PART);
                out.writeLong(part.position.term());
                out.writeLong(part.position.index());
                out.writeInt(part.size);
                out.writeInt(part.offset);
                out.write(CommittedEntry.toArray(part.bytes));
            }
        }
        return bytes.toByteArray();
    }

    private void writeView(DataOutputStream out) throws IOException {
        out.writeUTF(view.leader().orElse(""));
        out.writeLong(view.term());
        out.writeBoolean(view.changing());
        out.writeInt(view.members().size());
        for (QuorumMember member : view.members()) {
            out.writeUTF(member.peer());
            out.writeUTF(member.address());
            out.writeBoolean(true);
        }
    }

    static ObserverFetchResponse decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        QuorumView view = readView(in);
        boolean needsRaft = in.readBoolean();
        int kind = in.readByte();
        Content content = switch (kind) {
            case NO_VOTER -> new NoVoter();
            case OTHER_HISTORY -> new OtherHistory();
            case ENTRIES -> new Entries(CommittedEntry.decode(ByteBuffer.wrap(in.readAllBytes())));
            case SNAPSHOT_PART ->
                new SnapshotPart(
                        new PeerPosition(in.readLong(), in.readLong()),
                        in.readInt(),
                        in.readInt(),
                        ByteBuffer.wrap(in.readAllBytes()));
            default ->
                throw new IOException(
                        "A voter has sent metadata of unknown kind " + kind + ". Does it run a newer Millrace?");
        };
        return new ObserverFetchResponse(view, needsRaft, content);
    }

    private static QuorumView readView(DataInputStream in) throws IOException {
        Optional<String> leader = ObserverFetch.readLeader(in);
        long term = in.readLong();
        boolean changing = in.readBoolean();
        List<QuorumMember> members = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            QuorumMember member = new QuorumMember(in.readUTF(), in.readUTF());
            boolean votes = in.readBoolean();
            if (votes) {
                members.add(member);
            }
        }
        return new QuorumView(leader, term, members, changing);
    }
}
