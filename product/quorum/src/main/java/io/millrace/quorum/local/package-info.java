/**
 * The metadata log of a stand-alone broker, and the other files in the metadata directory {@code DATA/meta}.
 *
 * <pre>
 * submit -> {@link io.millrace.quorum.local.CommandQueue} -> thread of {@link io.millrace.quorum.local.LocalMetadataLog}:
 *           apply a batch of commands, append and flush it, notify listeners, complete futures
 *
 * identity                  broker id, cluster id and directory id
 * commands-VERSION.log      the commands after image VERSION
 * snapshot-VERSION.image    the whole image
 * lock                      locked while the log is open
 * </pre>
 *
 * A snapshot is durable before the command file that continues it is created, and older files are deleted last. So a crash at any point leaves a
 * complete image.
 */
@NullMarked
package io.millrace.quorum.local;

import org.jspecify.annotations.NullMarked;
