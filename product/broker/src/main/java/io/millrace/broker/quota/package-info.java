/**
 * Client quotas: how much each user, client id and address may use of this broker.
 *
 * <pre>
 * QuotaRules    finds the quota of a client by Kafka's order of precedence
 * ClientQuotas  follows the cluster metadata, and has both
 * </pre>
 *
 * {@code network.ConnectionThrottle} applies the result to a connection.
 */
@NullMarked
package io.millrace.broker.quota;

import org.jspecify.annotations.NullMarked;
