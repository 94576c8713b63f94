/** Migration from Apache Kafka. */
@NullMarked
package io.millrace.compat.migration;

import org.jspecify.annotations.NullMarked;
