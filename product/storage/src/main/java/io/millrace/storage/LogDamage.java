package io.millrace.storage;

/**
 * A damaged range of a log: the bytes between two intact batches of a segment, and all offsets between these batches. In a compacted log,
 * some of the offsets may have had no record.
 *
 * @param position start of the range in the segment file
 * @param endPosition start of the next intact batch, or the end of the segment. Equals the position if the end of the file is missing
 * @param lastOffset the last offset that may be affected
 */
public record LogDamage(
        long segmentBaseOffset, int position, int endPosition, long firstOffset, long lastOffset, Cause cause) {

    /** The kind of damage. */
    public enum Cause {
        CHECKSUM("a batch does not match its checksum"),
        /** Length, magic, base offset or leader epoch, which lie outside the checksum. */
        HEADER("the header of a batch is wrong"),
        UNREADABLE("the disk cannot read them"),
        MISSING("the segment file ends before them");

        private final String description;

        Cause(String description) {
            this.description = description;
        }

        /** Returns a clause that can follow "the records are damaged:". */
        public String description() {
            return description;
        }
    }

    public boolean contains(long offset) {
        return firstOffset <= offset && offset <= lastOffset;
    }
}
