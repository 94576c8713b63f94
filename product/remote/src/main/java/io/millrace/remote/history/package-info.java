/** Deletes old restore points, erases deleted topics from kept ones, and detects points that the cluster has not taken. */
@NullMarked
package io.millrace.remote.history;

import org.jspecify.annotations.NullMarked;
