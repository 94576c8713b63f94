package io.millrace.server.faults;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;

/** The ways in which a disk or an operator damages a file. */
enum FileFault {
    MISSING,
    EMPTY,
    CUT,
    WRONG_BIT,
    WRONG_LAST_BIT,
    ZEROED_SECTOR,
    OLDER_VERSION;

    private static final int SECTOR_BYTES = 512;

    /** Returns the damaged contents, or empty for no file. Leaves out the zeros of preallocated space when it chooses a place. */
    Optional<ByteBuffer> apply(ByteBuffer contents, ByteBuffer older, Random random) {
        byte[] bytes = new byte[contents.remaining()];
        contents.duplicate().get(bytes);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        int at = random.nextInt(Math.max(1, used));
        return switch (this) {
            case MISSING -> Optional.empty();
            case EMPTY -> Optional.of(ByteBuffer.allocate(0));
            case CUT -> Optional.of(ByteBuffer.wrap(bytes, 0, at));
            case WRONG_BIT, WRONG_LAST_BIT -> {
                if (used > 0) {
                    bytes[this == WRONG_BIT ? at : used - 1] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                }
                yield Optional.of(ByteBuffer.wrap(bytes));
            }
            case ZEROED_SECTOR -> {
                int start = at - at % SECTOR_BYTES;
                Arrays.fill(bytes, start, Math.min(bytes.length, start + SECTOR_BYTES), (byte) 0);
                yield Optional.of(ByteBuffer.wrap(bytes));
            }
            case OLDER_VERSION -> Optional.of(older);
        };
    }
}
