/** Tests with Apache Kafka's command line tools, and comparisons of their output with that of {@code millrace}. */
@NullMarked
package io.millrace.compat.tools;

import org.jspecify.annotations.NullMarked;
