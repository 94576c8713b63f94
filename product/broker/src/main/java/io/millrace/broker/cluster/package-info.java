/**
 * This broker as a part of its cluster.
 *
 * <pre>
 * ClusterNode                           identity, metadata log and life cycle; runs as
 *   StandaloneMode                      the only broker of its cluster, or as
 *   MemberMode                          one of several, with ClusterTasks:
 *     BrokerHeartbeats                  to the active controller
 *     ActiveController                  the controller's tasks, while this broker has that role
 *     FailedLogDirs, StalledDiskHandler move leadership away from broken disks
 *     ControllerHandover                gives up the controller's role in maintenance, or when this broker is slow
 * </pre>
 *
 * A single broker becomes a member when the first other broker joins (BrokerAdmission).
 */
@NullMarked
package io.millrace.broker.cluster;

import org.jspecify.annotations.NullMarked;
