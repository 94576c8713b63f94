/**
 * The care that commands and the console share before a change: they read values with units, refuse names that would not work, and
 * describe what the change destroys. Nothing here changes the cluster.
 */
@NullMarked
package io.millrace.insight.change;

import org.jspecify.annotations.NullMarked;
