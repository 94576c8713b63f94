/**
 * Decodes control records and the records of internal topics for {@code millrace log dump}.
 *
 * <pre>
 * {@link io.millrace.cli.decode.DecodeMode}      chooses a decoder for each batch
 * {@link io.millrace.cli.decode.RecordDecoder}   turns a record into {@link io.millrace.cli.decode.Decoded} fields
 * </pre>
 */
@NullMarked
package io.millrace.cli.decode;

import org.jspecify.annotations.NullMarked;
