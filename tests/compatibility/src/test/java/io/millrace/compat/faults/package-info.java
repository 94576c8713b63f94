/**
 * Full and failing disks, and exhausted file descriptors, under a running broker. Most tests mount file systems, which needs root.
 * Without root they are skipped.
 */
@NullMarked
package io.millrace.compat.faults;

import org.jspecify.annotations.NullMarked;
