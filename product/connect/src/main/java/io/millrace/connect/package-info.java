/**
 * The worker of {@code millrace connect}: Kafka Connect's distributed worker, with Millrace's defaults, guards and supervision.
 *
 * <p>{@code WorkerSettings} decides the configuration, and {@code RunningWorker} assembles the parts. They use only public and protected
 * members of Kafka Connect.
 */
@NullMarked
package io.millrace.connect;

import org.jspecify.annotations.NullMarked;
