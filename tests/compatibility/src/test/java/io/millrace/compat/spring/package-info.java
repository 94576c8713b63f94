/** Spring Kafka's listener containers. */
@NullMarked
package io.millrace.compat.spring;

import org.jspecify.annotations.NullMarked;
