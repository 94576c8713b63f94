/** Finds the share-partitions that a request names, and has the operations with which commands and HTTP workers start, count, await and settle jobs. */
@NullMarked
package io.millrace.queues.requests;

import org.jspecify.annotations.NullMarked;
