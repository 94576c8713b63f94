package io.millrace.storage.segment;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/** The bytes that the broker itself writes in the place of damaged records. They start at a batch boundary, and fill at least a header. */
public final class DamageFiller {
    /** For damage that a repair has left. */
    static final byte UNREPAIRED = (byte) 0xff;

    /** For {@link MissingRecords}. */
    static final byte MISSING = (byte) 0xfe;

    private DamageFiller() {}

    public static boolean fills(ByteBuffer header) {
        return IntStream.range(0, header.limit())
                .map(header::get)
                .allMatch(each -> each == UNREPAIRED || each == MISSING);
    }
}
