package io.millrace.queues.delivery;

import java.util.List;

/**
 * A member's decision about records that it has locked.
 *
 * @param lastOffset included
 * @param types one for all records, or one for each: {@link #GAP} to {@link #RENEW}
 */
public record Acknowledgement(long firstOffset, long lastOffset, List<Byte> types) {
    /** There is no record at this offset. */
    public static final byte GAP = 0;

    public static final byte ACCEPT = 1;

    /** Another member can get the record. */
    public static final byte RELEASE = 2;

    public static final byte REJECT = 3;

    /** The member keeps the record, and its lock starts again (KIP-1222). */
    public static final byte RENEW = 4;

    /** The record has not reached the member. Kafka's requests cannot have this type. */
    public static final byte UNDO = -1;

    public Acknowledgement {
        types = List.copyOf(types);
    }

    boolean isWellFormed() {
        return firstOffset >= 0
                && firstOffset <= lastOffset
                && (types.size() == 1 || types.size() == lastOffset - firstOffset + 1)
                && types.stream().allMatch(type -> type >= GAP && type <= RENEW);
    }

    byte type(long offset) {
        return types.get(types.size() == 1 ? 0 : (int) (offset - firstOffset));
    }

    /** The last offset from this one on that has the same type as all before it. */
    long endOfRun(long offset) {
        long end = offset;
        while (types.size() > 1 && end < lastOffset && type(end + 1) == type(offset)) {
            end++;
        }
        return types.size() == 1 ? lastOffset : end;
    }
}
