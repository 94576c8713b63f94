/**
 * The measured load of the cluster: sizes and traffic of replicas, and free space. It is soft state of the active controller, and never enters the
 * metadata log.
 *
 * <pre>
 * {@link io.millrace.metadata.load.LoadReport}   what one broker has measured
 * {@link io.millrace.metadata.load.LoadReports}  the latest report of each broker
 * {@link io.millrace.metadata.load.ClusterLoad}  the reports of all brokers, for decisions
 * {@link io.millrace.metadata.load.DiskSpace}    the free space that planned moves leave
 * </pre>
 */
@NullMarked
package io.millrace.metadata.load;

import org.jspecify.annotations.NullMarked;
