/** Keeps the files and the metadata of a table small. {@code MaintenancePlan} decides, and {@code TableMaintenance} commits and deletes. */
@NullMarked
package io.millrace.tables.maintenance;

import org.jspecify.annotations.NullMarked;
