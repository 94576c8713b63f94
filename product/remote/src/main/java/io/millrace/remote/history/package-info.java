/** Detects restore points in the cluster's folder that the cluster has not taken, which stop all deletions there. */
@NullMarked
package io.millrace.remote.history;

import org.jspecify.annotations.NullMarked;
