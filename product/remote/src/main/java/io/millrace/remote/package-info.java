/**
 * Tiered storage. This package has the settings that its parts share.
 *
 * <p>The leader uploads sealed segments and commits a pointer ({@code remote.upload}). Each replica evicts the local
 * segments below it ({@code storage.retention.Eviction}), after {@code remote.verify} has checked their objects. Reads
 * below the local start use {@code remote.read}. {@code restore} takes restore points, and
 * {@code migration.restore} imports them (decisions 0038 and 0039).
 */
@NullMarked
package io.millrace.remote;

import org.jspecify.annotations.NullMarked;
