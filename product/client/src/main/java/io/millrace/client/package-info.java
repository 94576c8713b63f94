/** Reads and changes a cluster with Kafka's admin client: in pieces, with retries, and with plain failures. {@code ClusterAdmin} adds Millrace's operations. */
@NullMarked
package io.millrace.client;

import org.jspecify.annotations.NullMarked;
