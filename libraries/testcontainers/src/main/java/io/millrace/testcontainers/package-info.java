/** Subclasses of the {@code KafkaContainer} of Testcontainers that run Millrace, with Docker or without it. */
@NullMarked
package io.millrace.testcontainers;

import org.jspecify.annotations.NullMarked;
