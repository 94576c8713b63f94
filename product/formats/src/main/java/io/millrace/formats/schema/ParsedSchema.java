package io.millrace.formats.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A schema of one format. Immutable, and safe for any thread. No method reads a file or a URL, or changes the position of a buffer.
 *
 * <p>Message indexes select one message of a Protobuf file: {@code [1, 0]} is the first nested message of the second one. The other formats
 * ignore them.
 */
public interface ParsedSchema {
    /** Ends the loss of a string whose decoded text has U+FFFD for some bytes. Readers show the bytes of such a record instead. */
    String NOT_UTF8 = "is not valid UTF-8";

    SchemaType type();

    /** The text that the registry stores and returns. It does not depend on white space, and keeps the order of the original. */
    String canonical();

    /** The text for {@code normalize=true}. It is the same for schemas that differ only in order or spelling without a meaning. */
    String normalized();

    /** The canonical or normalized text that Millrace stored for this schema up to feature level 8, if that was another one. */
    default Optional<String> formerText(boolean normalized) {
        return Optional.empty();
    }

    /** This schema with the message indexes of a serializer that sends it with {@code normalize=true}. */
    default ParsedSchema forNormalizingClient() throws InvalidSchemaException {
        return this;
    }

    /** This schema with the message indexes of a serializer that never counts map entries. */
    default ParsedSchema withoutEntryIndexes() throws InvalidSchemaException {
        return this;
    }

    /**
     * The reason why a person's file must not be registered: its id would not tell which message a record has. Serializers may register such
     * a schema, because they get the id for their way to count.
     */
    default Optional<String> ambiguity() {
        return Optional.empty();
    }

    /** Describes a risk of a valid schema, for the person who registers it. */
    default Optional<String> warning() {
        return Optional.empty();
    }

    /** This schema for clients that count map entries in the other way, if that changes the indexes of a message that no field uses. */
    default Optional<ParsedSchema> withOtherIndexes() throws InvalidSchemaException {
        return Optional.empty();
    }

    /**
     * Compares as {@link #normalized} does, and also ignores differences that generated code introduces: Avro types in place of references,
     * and the positions of Protobuf's map entries.
     */
    default boolean isEquivalentTo(ParsedSchema other) {
        return type() == other.type() && normalized().equals(other.normalized());
    }

    /** Tests if an equivalent schema has the same indexes for the messages that no field uses. */
    default boolean hasIndexesOf(ParsedSchema other) {
        return true;
    }

    /** Finds the message of a record. The payload decides where producers differ in how they count the entries of Protobuf maps. */
    default MessageChoice chooseMessage(ByteBuffer payload, List<Integer> writtenIndexes) {
        return MessageChoice.of(writtenIndexes);
    }

    /** A message of this Protobuf file whose indexes do not select it in an equivalent file that has its maps last. */
    default Optional<String> messageMisreadBy(ParsedSchema reader) {
        return Optional.empty();
    }

    /** The text for {@code format=serialized}: a Protobuf descriptor in base64. Other formats have only their canonical text. */
    default String serialized() {
        return canonical();
    }

    /** The text with line breaks and indentation, for people and for differences between versions. */
    String pretty();

    /** The name that the record name strategies use: the full name of the Avro record or Protobuf message, or the JSON Schema's title. */
    Optional<String> recordName(List<Integer> messageIndexes);

    /**
     * The indexes of a Protobuf message; empty for other formats.
     *
     * @param message its full or simple name; null for the first one
     */
    default List<Integer> messageIndexes(@Nullable String message) throws SchemaMismatchException {
        return List.of();
    }

    /** The types that the result of {@link #decode} does not show. */
    DeclaredType declaredType(List<Integer> messageIndexes) throws SchemaMismatchException;

    /** The top-level fields by name, in the order of the schema. Empty if it does not describe a record. */
    default Map<String, FieldKind> fieldKinds(List<Integer> messageIndexes) {
        return Map.of();
    }

    /**
     * The reasons why a consumer with this schema cannot read all records of the writer's schema, which has the same type. Each names the
     * field, and speaks of "the reader" and "the writer". Empty if it can read them.
     */
    List<String> problemsReading(ParsedSchema writer);

    /**
     * Decodes a payload, which is a key or value without its schema id.
     *
     * @param losses gets a sentence for each value that the JSON of the result does not express, so that encoding it would change the record
     * @return maps with string keys in the order of the schema, lists, strings, numbers, booleans, byte arrays and nulls. A union is its
     *     value or a {@link NamedBranch}, an enum its symbol. Decimals are BigDecimal; dates, times and UUIDs are ISO text
     */
    @Nullable
    Object decode(ByteBuffer payload, List<Integer> messageIndexes, Consumer<String> losses)
            throws SchemaMismatchException;

    /** Decodes a payload whose result is not encoded again. */
    default @Nullable Object decode(ByteBuffer payload, List<Integer> messageIndexes) throws SchemaMismatchException {
        return decode(payload, messageIndexes, _ -> {});
    }

    /** Checks that the whole payload is a record of this schema. */
    void validate(ByteBuffer payload, List<Integer> messageIndexes) throws SchemaMismatchException;

    /** Encodes a payload. Accepts the JSON of what {@link #decode} returns, with bytes in base64, and the format's own JSON encoding. */
    byte[] encode(JsonNode json, List<Integer> messageIndexes, InputNotation notation) throws SchemaMismatchException;

    /** Encodes a value that is not part of a longer input. */
    default byte[] encode(JsonNode json, List<Integer> messageIndexes) throws SchemaMismatchException {
        return encode(json, messageIndexes, new InputNotation());
    }
}
