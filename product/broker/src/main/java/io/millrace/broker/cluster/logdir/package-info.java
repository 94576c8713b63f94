/** Finds the log directories of this broker that have failed, stall or are missing, and reports them to the cluster. */
@NullMarked
package io.millrace.broker.cluster.logdir;

import org.jspecify.annotations.NullMarked;
