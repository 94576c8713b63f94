package io.millrace.metadata.standby;

/** Offsets of a partition that a copy lacks. Both are included. */
public record CopyGap(long first, long last) {}
