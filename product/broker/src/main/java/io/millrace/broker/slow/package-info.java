/**
 * Runs the demotion of slow brokers, whose decisions are in {@link io.millrace.metadata.slow}.
 *
 * <pre>
 * {@link io.millrace.broker.slow.WorkSources}   the counters of this broker
 * {@link io.millrace.broker.slow.RecentWork}    sums up their last seconds
 * {@link io.millrace.broker.slow.WorkReporter}  sends that to the active controller
 * {@link io.millrace.broker.slow.Demotions}     receives the reports, and submits the decisions
 * </pre>
 */
@NullMarked
package io.millrace.broker.slow;

import org.jspecify.annotations.NullMarked;
