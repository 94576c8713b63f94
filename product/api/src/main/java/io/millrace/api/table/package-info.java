/** The operations on the cluster's catalogue of Iceberg tables. */
@NullMarked
package io.millrace.api.table;

import org.jspecify.annotations.NullMarked;
