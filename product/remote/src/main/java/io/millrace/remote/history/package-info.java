/** Stops all deletions in the cluster's folder if it has unknown restore points, or the cluster runs on copied data directories. */
@NullMarked
package io.millrace.remote.history;

import org.jspecify.annotations.NullMarked;
