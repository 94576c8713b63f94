/**
 * Connects the memory budgets of {@code io.millrace.protocol.state} with the cluster.
 *
 * <pre>
 * BrokerMemory         the budgets of this broker, and their present usage
 * BudgetedMetadataLog  refuses commands for which the budget of the metadata has no room
 * MetadataSizes        estimates the heap of the image, and the growth by a command
 * FailoverReserve      keeps room for the coordinator shards of other brokers
 * </pre>
 */
@NullMarked
package io.millrace.broker.memory;

import org.jspecify.annotations.NullMarked;
