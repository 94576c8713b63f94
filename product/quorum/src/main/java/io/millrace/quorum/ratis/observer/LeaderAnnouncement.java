package io.millrace.quorum.ratis.observer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The leader's request that an observer fetches from it. Big-endian.
 *
 * <pre>
 * 0  term     int64
 * 8  address  HOST:PORT of the leader in UTF-8, to the end
 * </pre>
 */
public record LeaderAnnouncement(long term, String address) {
    public byte[] encode() {
        byte[] text = address.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Long.BYTES + text.length)
                .putLong(term)
                .put(text)
                .array();
    }

    public static LeaderAnnouncement decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new LeaderAnnouncement(
                in.getLong(), StandardCharsets.UTF_8.decode(in).toString());
    }
}
