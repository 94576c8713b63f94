/** Copies topics, groups and policies between clusters, and to and from backups. This package has what all parts tell their caller. */
@NullMarked
package io.millrace.migration;

import org.jspecify.annotations.NullMarked;
