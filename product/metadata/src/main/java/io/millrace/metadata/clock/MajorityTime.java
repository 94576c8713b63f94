package io.millrace.metadata.clock;

/**
 * A time that the clocks of a majority of the voters have reached.
 *
 * @param isAgreed whether these clocks agree on it, or it continues their last agreement.
 *     Otherwise it is the time of the slowest, which may be wrong
 */
public record MajorityTime(long timeMs, boolean isAgreed) {}
