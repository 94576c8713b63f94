/** Sends requests with Kafka's admin client: in pieces, with retries, and with plain failures. */
@NullMarked
package io.millrace.migration.admin;

import org.jspecify.annotations.NullMarked;
