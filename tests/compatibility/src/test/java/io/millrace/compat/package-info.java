/**
 * Tests that run Kafka clients against a broker process.
 *
 * <p>A test class declares a {@link io.millrace.compat.BrokerUnderTest}, which provides a {@link
 * io.millrace.compat.StartedBroker}: its own, or one that it shares with other classes. After the last test it checks the
 * broker's log for unexpected errors. {@link io.millrace.compat.StartedCluster} starts several brokers.
 *
 * <p>With {@code -Dcompat.target=kafka} the tests run against Apache Kafka instead of Millrace. This shows that the
 * tests expect what Apache Kafka does.
 */
@NullMarked
package io.millrace.compat;

import org.jspecify.annotations.NullMarked;
