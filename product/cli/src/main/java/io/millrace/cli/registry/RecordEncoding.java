package io.millrace.cli.registry;

import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.SchemaMismatchException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** The schemas of one {@code produce} command. A part without one is sent as it is. */
public record RecordEncoding(
        @Nullable SchemaEncoder key, @Nullable SchemaEncoder value, InputNotation notation) {
    /** The encoding for a record that names the Protobuf message of a part. */
    public RecordEncoding forMessage(RecordPart part, String message) throws SchemaMismatchException {
        return new RecordEncoding(
                key != null && part == RecordPart.KEY ? key.forMessage(message) : key,
                value != null && part == RecordPart.VALUE ? value.forMessage(message) : value,
                notation);
    }

    public boolean encodes(RecordPart part) {
        return (part == RecordPart.KEY ? key : value) != null;
    }

    /**
     * Replaces the JSON text in key and value. Null stays null.
     *
     * @throws SchemaMismatchException with a message that continues a sentence about the record
     */
    public ProducerRecord<byte[], byte[]> encode(ProducerRecord<byte[], byte[]> text) throws SchemaMismatchException {
        if (key == null && value == null) {
            return text;
        }
        Headers headers = new RecordHeaders(text.headers().toArray());
        byte[] encodedKey = encode(RecordPart.KEY, key, text.key(), headers);
        byte[] encodedValue = encode(RecordPart.VALUE, value, text.value(), headers);
        return new ProducerRecord<>(
                text.topic(), text.partition(), text.timestamp(), encodedKey, encodedValue, headers);
    }

    private byte @Nullable [] encode(
            RecordPart part, @Nullable SchemaEncoder encoder, byte @Nullable [] json, Headers headers)
            throws SchemaMismatchException {
        if (encoder == null || json == null) {
            return json;
        }
        headers.remove(part.headerName()); // an id from an earlier encoding would take precedence over the prefix
        try {
            return encoder.encode(
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(json))
                            .toString(),
                    notation);
        } catch (CharacterCodingException e) {
            throw new SchemaMismatchException("its " + part.label() + " is not JSON in UTF-8", e);
        } catch (SchemaMismatchException e) {
            VersionedSchema version = encoder.version();
            String reason = RegistryFailures.sentence(e.getMessage());
            throw new SchemaMismatchException(
                    "its " + part.label() + " does not fit version " + version.version() + " of " + version.subject()
                            + ". " + reason.substring(0, reason.length() - 1),
                    e);
        }
    }
}
