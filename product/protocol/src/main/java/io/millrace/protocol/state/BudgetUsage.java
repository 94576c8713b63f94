package io.millrace.protocol.state;

/**
 * The state of a budget of memory for requests, for metrics.
 *
 * @param waits how often a request has had to wait for room
 * @param refusals how often a request has been denied memory
 */
public record BudgetUsage(long usedBytes, long limitBytes, long waits, long refusals) {
    public BudgetUsage plus(BudgetUsage other) {
        return new BudgetUsage(
                usedBytes + other.usedBytes,
                limitBytes + other.limitBytes,
                waits + other.waits,
                refusals + other.refusals);
    }
}
