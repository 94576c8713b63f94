/** The cluster in the console: health, brokers, disks and moves of replicas. */
@NullMarked
package io.millrace.console.cluster;

import org.jspecify.annotations.NullMarked;
