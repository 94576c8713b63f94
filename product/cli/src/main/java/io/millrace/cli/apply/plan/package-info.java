/**
 * Decides what {@code apply} changes: {@link Plan#of} takes a {@link DesiredState} and an {@link ActualState}. Nothing here does I/O.
 *
 * <p>Values are compared in the one spelling of {@link io.millrace.insight.change.SettingText}. After any first part of a plan, a new plan has the rest.
 */
@NullMarked
package io.millrace.cli.apply.plan;

import org.jspecify.annotations.NullMarked;
