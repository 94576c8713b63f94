/** The cluster in the console: health, brokers, disks and moves of replicas. */
@NullMarked
package io.millrace.broker.console.cluster;

import org.jspecify.annotations.NullMarked;
