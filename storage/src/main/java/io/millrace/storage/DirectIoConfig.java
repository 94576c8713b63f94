package io.millrace.storage;

/**
 * Which appends at durability=disk bypass the page cache (decision 0034).
 *
 * @param aboveBytes only larger writes do
 * @param unreadMs a log uses the page cache for this long after it was read
 */
public record DirectIoConfig(int aboveBytes, long unreadMs) {
    /** The journal may take smaller writes, and reads them from the page cache. */
    public static final DirectIoConfig DEFAULTS = new DirectIoConfig(256 << 10, 60_000);

    public static final DirectIoConfig DISABLED = new DirectIoConfig(Integer.MAX_VALUE, 0);
}
