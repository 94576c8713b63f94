/** {@code millrace config}: the configuration of brokers, topics and groups. */
@NullMarked
package io.millrace.cli.config;

import org.jspecify.annotations.NullMarked;
