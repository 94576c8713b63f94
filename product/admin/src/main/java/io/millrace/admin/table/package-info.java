/** The cluster's catalogue of Iceberg tables, whose entries are in the metadata. Writers run outside the brokers, and only they open files. */
@NullMarked
package io.millrace.admin.table;

import org.jspecify.annotations.NullMarked;
