/**
 * Bounds the heap that long-lived state takes, such as producers, groups and topics.
 *
 * <pre>
 * StateKind     the kinds of state, with their shares of the heap
 * StateBudget   the used and the allowed bytes of one kind
 * StateBudgets  the budgets of one broker
 * HeapSizes     estimates for strings and collections
 * BoundedCache  a cache with a limit in bytes
 * BudgetUsage   what metrics show of a budget for requests
 * </pre>
 */
@NullMarked
package io.millrace.protocol.state;

import org.jspecify.annotations.NullMarked;
