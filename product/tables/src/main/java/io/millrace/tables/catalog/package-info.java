/** The catalogues that hold the current metadata of a table: that of the cluster, and outside ones with Iceberg's REST protocol. */
@NullMarked
package io.millrace.tables.catalog;

import org.jspecify.annotations.NullMarked;
