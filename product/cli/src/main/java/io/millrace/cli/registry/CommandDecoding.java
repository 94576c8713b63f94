package io.millrace.cli.registry;

import io.millrace.cli.command.CliException;
import io.millrace.cli.output.JsonText;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordText;
import io.millrace.formats.registry.RecordPart;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Decodes the keys and values that the user has asked for, and warns of those that stay bytes or are ambiguous. For one thread. */
public final class CommandDecoding {
    private static final int WARNINGS_MAX = 5;

    private final RecordDecoding decoding;
    private final Map<RecordPart, LocalSchema> files;
    private final Set<RecordPart> requested;
    private final PrintWriter err;
    private final Set<String> warned;

    public CommandDecoding(
            RecordDecoding decoding, Map<RecordPart, LocalSchema> files, Set<RecordPart> requested, PrintWriter err) {
        this(decoding, files, requested, err, new HashSet<>());
    }

    private CommandDecoding(
            RecordDecoding decoding,
            Map<RecordPart, LocalSchema> files,
            Set<RecordPart> requested,
            PrintWriter err,
            Set<String> warned) {
        this.decoding = decoding;
        this.files = files;
        this.requested = requested;
        this.err = err;
        this.warned = warned;
    }

    /** Decodes both parts, whatever the user has asked for. */
    public RecordDecoding ofAllParts() {
        return decoding;
    }

    /** The same decoders for other parts. Each reason is still shown only once. */
    public CommandDecoding withParts(Set<RecordPart> parts) {
        return new CommandDecoding(decoding, files, parts, err, warned);
    }

    /** The requested parts among those that a format shows. */
    public CommandDecoding limitedTo(Set<RecordPart> shown) {
        return withParts(requested.stream().filter(shown::contains).collect(Collectors.toSet()));
    }

    public boolean decodesNothing() {
        return requested.isEmpty();
    }

    /**
     * Null if the part is null, or is not to be decoded.
     *
     * @throws CliException if its schema cannot be fetched
     */
    public @Nullable DecodedBytes decode(RecordPart part, ConsumerRecord<byte[], byte[]> consumed) {
        byte[] bytes = bytes(part, consumed);
        if (bytes == null || !requested.contains(part)) {
            return null;
        }
        try {
            LocalSchema file = files.get(part);
            DecodedBytes decoded = file == null
                    ? decoding.decode(part, ByteBuffer.wrap(bytes), consumed.headers())
                    : file.decode(bytes, part.idHeader(consumed.headers()));
            if (decoded.problem() != null) {
                warn(
                        part,
                        consumed,
                        decoded.problem(),
                        decoded.message() == null ? "not decoded" : "shown as " + decoded.message());
            } else if (decoded.loss() != null) {
                warn(part, consumed, decoded.loss(), "not shown exactly");
            }
            return decoded;
        } catch (IOException e) {
            throw RegistryFailures.explain(e);
        }
    }

    /** See {@link RecordText#of}. */
    public byte @Nullable [] text(RecordPart part, ConsumerRecord<byte[], byte[]> consumed) {
        return RecordText.of(Utils.wrapNullable(bytes(part, consumed)), decode(part, consumed));
    }

    /** The fields for a filter that decodes with {@link #ofAllParts}. A part whose schema is in a file is replaced by its JSON. */
    public RecordFields fieldsToFilter(ConsumerRecord<byte[], byte[]> consumed) {
        return new RecordFields(
                consumed.partition(),
                consumed.offset(),
                consumed.timestamp(),
                toFilter(RecordPart.KEY, consumed),
                toFilter(RecordPart.VALUE, consumed),
                consumed.headers());
    }

    private @Nullable ByteBuffer toFilter(RecordPart part, ConsumerRecord<byte[], byte[]> consumed) {
        ByteBuffer bytes = Utils.wrapNullable(bytes(part, consumed));
        DecodedBytes decoded = files.containsKey(part) ? decode(part, consumed) : null;
        if (decoded == null || decoded.format().equals(DecodedBytes.BINARY)) {
            return bytes;
        }
        var text = new StringWriter();
        JsonText.write(text, json -> decoded.writeContent(bytes, json));
        return ByteBuffer.wrap(Utils.utf8(text.toString()));
    }

    public static RecordFields fields(ConsumerRecord<byte[], byte[]> consumed) {
        return new RecordFields(
                consumed.partition(),
                consumed.offset(),
                consumed.timestamp(),
                Utils.wrapNullable(consumed.key()),
                Utils.wrapNullable(consumed.value()),
                consumed.headers());
    }

    public static byte @Nullable [] bytes(RecordPart part, ConsumerRecord<byte[], byte[]> consumed) {
        return part == RecordPart.KEY ? consumed.key() : consumed.value();
    }

    private void warn(RecordPart part, ConsumerRecord<byte[], byte[]> consumed, String problem, String outcome) {
        if (warned.size() < WARNINGS_MAX && warned.add(problem)) {
            warn("The " + part.label() + " at offset " + consumed.offset() + " of partition " + consumed.partition()
                    + " is " + outcome + ". "
                    + RegistryFailures.sentence(problem)
                    + (warned.size() < WARNINGS_MAX ? "" : " Further reasons are not shown."));
        }
    }

    public void warn(String text) {
        err.println("millrace: " + RegistryFailures.sentence(text));
        err.flush();
    }
}
