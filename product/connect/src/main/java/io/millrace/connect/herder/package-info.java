/** Assembles the herder of Kafka Connect, which assigns and runs connectors, with the parts that Millrace extends. */
@NullMarked
package io.millrace.connect.herder;

import org.jspecify.annotations.NullMarked;
