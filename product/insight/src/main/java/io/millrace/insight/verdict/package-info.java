/**
 * Decides what is wrong with a cluster or a group. {@code millrace doctor} supplies the facts with Kafka's admin client, and the console
 * from its broker. The rules use no socket, file or clock.
 */
@NullMarked
package io.millrace.insight.verdict;

import org.jspecify.annotations.NullMarked;
