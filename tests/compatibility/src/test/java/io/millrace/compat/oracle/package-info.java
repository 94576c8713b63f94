/**
 * Compares the broker under test with Apache Kafka: both get the same requests at every version of every API key, and
 * their responses have to be equal field by field.
 *
 * <p>A {@link io.millrace.compat.oracle.Scenario} sends requests through an {@link io.millrace.compat.oracle.Exchange},
 * which records the responses as JSON. {@link io.millrace.compat.oracle.PermittedDifferences} replaces values that may
 * differ, such as generated ids, and lists the remaining differences. The classes {@code *Scenarios} define the
 * scenarios of related API keys.
 */
@NullMarked
package io.millrace.compat.oracle;

import org.jspecify.annotations.NullMarked;
