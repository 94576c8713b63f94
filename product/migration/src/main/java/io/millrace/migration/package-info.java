/** Copies topics, groups and policies between clusters, and to and from backups. */
@NullMarked
package io.millrace.migration;

import org.jspecify.annotations.NullMarked;
