/** The read-only part of Iceberg's REST catalogue. It answers from the cluster's metadata, and opens no file of a table. */
@NullMarked
package io.millrace.rest.catalog;

import org.jspecify.annotations.NullMarked;
