/**
 * Tests that run Kafka clients against a broker process.
 *
 * <p>A test class declares a {@link io.millrace.compat.BrokerUnderTest}, which starts a {@link
 * io.millrace.compat.StartedBroker} before the first test. After the last test it stops the broker and checks its log
 * for unexpected errors. {@link io.millrace.compat.StartedCluster} does the same for several brokers.
 *
 * <p>With {@code -Dcompat.target=kafka} the tests run against Apache Kafka instead of Millrace. This shows that the
 * tests expect what Apache Kafka does.
 */
@NullMarked
package io.millrace.compat;

import org.jspecify.annotations.NullMarked;
