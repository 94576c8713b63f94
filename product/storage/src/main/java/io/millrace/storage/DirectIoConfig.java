package io.millrace.storage;

/**
 * Which appends at durability=disk bypass the page cache (decision 0034).
 *
 * @param aboveBytes only larger writes do
 * @param unreadMs for this long after a read, all appends of a log go to the page cache at once
 */
public record DirectIoConfig(int aboveBytes, long unreadMs) {
    /** The journal may take smaller writes, and reads them from the page cache. */
    public static final DirectIoConfig DEFAULTS = new DirectIoConfig(256 << 10, 60_000);

    public static final DirectIoConfig DISABLED = new DirectIoConfig(Integer.MAX_VALUE, DEFAULTS.unreadMs);
}
