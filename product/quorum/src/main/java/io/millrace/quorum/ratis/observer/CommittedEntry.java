package io.millrace.quorum.ratis.observer;

import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A committed entry of the Raft log. Its index follows from its place in a list, which is encoded big-endian:
 *
 * <pre>
 * 0  count    int32
 * 4  entries  each: term int64, length int32, then the bytes, see {@link QuorumEntryCodec}
 * </pre>
 *
 * @param bytes empty for an entry of Ratis
 */
public record CommittedEntry(long term, ByteBuffer bytes) {
    /** Empty for an entry of Ratis. */
    Optional<QuorumEntry> decode() {
        return bytes.hasRemaining() ? Optional.of(QuorumEntryCodec.decode(toArray(bytes))) : Optional.empty();
    }

    static byte[] toArray(ByteBuffer bytes) {
        byte[] array = new byte[bytes.remaining()];
        bytes.duplicate().get(array);
        return array;
    }

    static byte[] encode(List<CommittedEntry> entries) {
        int size = entries.stream()
                .mapToInt(entry -> Long.BYTES + Integer.BYTES + entry.bytes.remaining())
                .sum();
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + size).putInt(entries.size());
        entries.forEach(
                entry -> out.putLong(entry.term).putInt(entry.bytes.remaining()).put(entry.bytes.duplicate()));
        return out.array();
    }

    static List<CommittedEntry> decode(ByteBuffer in) {
        List<CommittedEntry> entries = new ArrayList<>();
        for (int count = in.getInt(); count > 0; count--) {
            long term = in.getLong();
            int length = in.getInt();
            entries.add(new CommittedEntry(term, in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
        return entries;
    }
}
