/**
 * Shares the memory of requests among users and addresses, for all ports (decision 0060). A {@code SharedBudget} has an account for each
 * {@code Requester}, and a {@code Charge} is the part of an account that one request holds. {@code ConnectionShares} and
 * {@code TaskShares} do the same for the connections of the Kafka port, and for tasks that need whole records.
 */
@NullMarked
package io.millrace.security.admission;

import org.jspecify.annotations.NullMarked;
