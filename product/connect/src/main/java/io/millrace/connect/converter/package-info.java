/**
 * The converters for Avro, JSON Schema and Protobuf, in Confluent's wire format.
 *
 * <p>{@code RegistryConverter} registers and fetches schemas. Each format has a {@code PayloadWriter} for one schema of Connect, and a
 * {@code PayloadReader} for one schema of the registry. Writers read fields with {@code Struct.getWithoutDefault}, because
 * {@code Struct.get} replaces null with the field's default. Readers build structs with {@code ConnectValues.struct} for the same reason.
 */
@NullMarked
package io.millrace.connect.converter;

import org.jspecify.annotations.NullMarked;
