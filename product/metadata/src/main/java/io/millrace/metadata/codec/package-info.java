/**
 * The binary formats of commands, cluster images and requests to the controller.
 *
 * <pre>
 * {@link io.millrace.metadata.MetadataCommand} <-> {@link io.millrace.metadata.codec.CommandCodec} <-> tag, version, body
 * {@link io.millrace.metadata.ClusterImage}    <-> {@link io.millrace.metadata.codec.ImageCodec}   <-> version, body
 * </pre>
 *
 * Equal objects have equal bytes, because maps are written in the order of their keys. The format of a version never changes: a new version
 * gets a new format class.
 */
@NullMarked
package io.millrace.metadata.codec;

import org.jspecify.annotations.NullMarked;
