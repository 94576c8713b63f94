package io.millrace.metadata.standby;

/** The last offsets of a partition that the primary has deleted before they were copied. Both are included. */
public record CopyGap(long first, long last) {}
