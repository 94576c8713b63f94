/** Client quotas, as the Java clients and Apache Kafka's tools see them. */
@NullMarked
package io.millrace.compat.quota;

import org.jspecify.annotations.NullMarked;
