/**
 * The schema registry of one broker.
 *
 * <p>{@code registry.route} passes each request to the leader of {@code __millrace_schemas}. There
 * {@code registry.rest} checks it against a snapshot, and {@code registry.state} writes if that snapshot still holds
 * (decision 0040). The console, the commands and {@code migrate} use the same API, so they also work with an external
 * registry.
 */
@NullMarked
package io.millrace.registry;

import org.jspecify.annotations.NullMarked;
