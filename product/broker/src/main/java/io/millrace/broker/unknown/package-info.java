/** Adopts and discards the logs that brokers report as unknown to the cluster metadata. */
@NullMarked
package io.millrace.broker.unknown;

import org.jspecify.annotations.NullMarked;
