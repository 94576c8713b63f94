/**
 * The replicated metadata of the cluster and the commands that change it.
 *
 * <pre>
 * {@link io.millrace.metadata.MetadataCommand} -> {@link io.millrace.metadata.MetadataLog}: orders the command and makes it durable
 *     -> {@link io.millrace.metadata.command.CommandProcessor}: applies it to the {@link io.millrace.metadata.ClusterImage}
 *     -> listeners react to the {@link io.millrace.metadata.ImageDelta}
 * </pre>
 *
 * Commands contain all times and random values that they need, so that every broker that applies the same log has the same image.
 * The configuration in the image has only what users set. {@link io.millrace.metadata.StateParts} lists what brokers store for themselves.
 */
@NullMarked
package io.millrace.metadata;

import org.jspecify.annotations.NullMarked;
