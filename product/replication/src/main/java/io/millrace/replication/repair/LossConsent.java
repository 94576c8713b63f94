package io.millrace.replication.repair;

/**
 * The losses that a user accepts in giving up offsets, beyond the damaged records themselves.
 *
 * @param force a replica that may be intact does not answer
 * @param abortTransactions a transaction whose marker may be lost is aborted, even if it was committed
 */
public record LossConsent(boolean force, boolean abortTransactions) {}
