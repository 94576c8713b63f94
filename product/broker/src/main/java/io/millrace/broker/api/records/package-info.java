/**
 * Handlers that write, read and delete records, and that find offsets by timestamp or leader epoch.
 */
@NullMarked
package io.millrace.broker.api.records;

import org.jspecify.annotations.NullMarked;
