/**
 * The configuration keys of brokers, topics and groups: name, type, default, valid values and documentation.
 *
 * <p>docs/configuration.md is generated from {@link io.millrace.metadata.config.keys.BrokerConfigs}, {@link
 * io.millrace.metadata.config.keys.TopicConfigs} and {@link io.millrace.metadata.config.keys.GroupConfigs}. Broker keys of Apache Kafka
 * that have no effect in Millrace are in {@link io.millrace.metadata.config.keys.KafkaBrokerKeys}.
 */
@NullMarked
package io.millrace.metadata.config.keys;

import org.jspecify.annotations.NullMarked;
