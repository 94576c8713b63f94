package io.millrace.protocol;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/** The topic id of an unknown log with the records that a truncation has removed from a partition. No topic has ever had that id. */
public final class RemovedRecordsId {
    /** Such an id is a UUID of version 3 whose first half is shifted by one bit. Random ids have version 4 at the usual place. */
    private static final int VERSION_SHIFT = 11;

    private RemovedRecordsId() {}

    /** @param truncation any text that tells it from the others */
    public static Uuid of(String truncation) {
        UUID hash = UUID.nameUUIDFromBytes(truncation.getBytes(StandardCharsets.UTF_8));
        return new Uuid(hash.getMostSignificantBits() >>> 1, hash.getLeastSignificantBits());
    }

    public static boolean matches(Uuid id) {
        return ((id.getMostSignificantBits() >>> VERSION_SHIFT) & 0xF) == 3;
    }
}
