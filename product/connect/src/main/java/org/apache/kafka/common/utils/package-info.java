/** Has one name that plug-ins need, and that Kafka's client no longer has. Only the worker has it on its class path. */
@NullMarked
package org.apache.kafka.common.utils;

import org.jspecify.annotations.NullMarked;
