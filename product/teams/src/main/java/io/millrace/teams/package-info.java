/**
 * Measures what each prefix with limits uses, and tells the coordinators and the handler of Produce what the other brokers have. The limits
 * are {@code metadata.team.TeamLimits}. Applying a metadata command enforces those of partitions, and {@code TeamShares} those
 * of groups and transactional ids.
 */
@NullMarked
package io.millrace.teams;

import org.jspecify.annotations.NullMarked;
