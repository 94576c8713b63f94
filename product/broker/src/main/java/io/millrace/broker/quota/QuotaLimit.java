package io.millrace.broker.quota;

/**
 * The quota that applies to a client.
 *
 * @param rate per second, in the unit of the quota's key
 */
public record QuotaLimit(QuotaOwner owner, double rate) {}
