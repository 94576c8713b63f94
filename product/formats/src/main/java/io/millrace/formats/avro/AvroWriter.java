package io.millrace.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.InputNotation.JsonEncoding;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.NamedBranch;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/** Encodes JSON as one payload. Reads it as plain JSON or as Avro's JSON encoding, whichever fits it and the earlier records. */
final class AvroWriter {
    /** Defaults and attempts with union branches can multiply the work. A step is a value or 16 bytes. */
    private static final long STEPS_MAX = 4L * SchemaLimits.VALUES_MAX;

    private static final int BYTES_PER_STEP = 16;
    private static final int STEPS_PER_FAILED_BRANCH = 10;

    /** Control characters that no typed text has. */
    private static final Pattern BINARY = Pattern.compile("[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F\\x7F\\x81-\\x9F]");

    private static final Pattern AMOUNT = Pattern.compile("\\d[\\d.,' \\xA0]\\d");
    private static final Pattern NUMBER = Pattern.compile("[-+]?\\d[\\d.,]*");
    private static final Pattern DECIMAL_OR_UUID = Pattern.compile("-?\\d+\\.\\d+|[-\\p{XDigit}]{36}");

    private enum Notation {
        /** Unions are their values or a {@link NamedBranch}, and bytes are base64. */
        PLAIN,
        /** Unions are objects with the name of the branch, and each character of a string is a byte. */
        AVRO_JSON,
        /** Unions are their values, each character of a string is a byte, and logical types have no notation of their own. */
        DEFAULT
    }

    private final AvroOutput output = new AvroOutput();
    private final InputNotation input;
    private final long stepsMax;
    private long steps;
    private boolean checksDefaults;
    private boolean foundBranchName;
    private boolean foundReadableDecimal;

    /** A string was read that has another meaning in the other encoding. */
    private boolean dependsOnEncoding;

    AvroWriter(InputNotation input, long stepsMax) {
        this.input = input;
        this.stepsMax = Math.min(stepsMax, STEPS_MAX);
    }

    static byte[] encode(Schema schema, JsonNode json, InputNotation input) throws SchemaMismatchException {
        boolean expectsAvro = input.jsonEncoding() == JsonEncoding.avro;
        AvroMismatch failure;
        try {
            var writer = new AvroWriter(input, STEPS_MAX);
            byte[] payload = writer.payload(schema, json, expectsAvro ? Notation.AVRO_JSON : Notation.PLAIN);
            if (writer.dependsOnEncoding && !expectsAvro) {
                input.observe(JsonEncoding.plain);
            }
            return payload;
        } catch (AvroMismatch e) {
            failure = e;
        }
        if (input.options().jsonEncoding() != null) {
            throw failure.ofRecord("");
        }
        return new AvroWriter(input, STEPS_MAX)
                .inOtherEncoding(schema, json, expectsAvro ? Notation.PLAIN : Notation.AVRO_JSON, failure);
    }

    private byte[] inOtherEncoding(Schema schema, JsonNode json, Notation notation, AvroMismatch failure)
            throws SchemaMismatchException {
        byte[] payload;
        try {
            payload = payload(schema, json, notation);
        } catch (AvroMismatch e) {
            throw foundBranchName ? e.ofRecord("") : failure.ofRecord(foundReadableDecimal ? bytesAdvice() : "");
        }
        if (dependsOnEncoding && input.jsonEncoding() != null) {
            throw failure.ofRecord(input.advice("Earlier records were read as with --json-encoding "
                    + input.jsonEncoding() + ". If that is wrong, send them again with the other encoding"));
        }
        // A mistyped number such as "$5" must not pass as the bytes of a decimal.
        if (foundReadableDecimal && !foundBranchName && !input.hasDecimalsAsBytes()) {
            throw failure.ofRecord(bytesAdvice());
        }
        input.observe(JsonEncoding.avro);
        return payload;
    }

    private String bytesAdvice() {
        return input.advice("Correct the value. Add --json-encoding avro only if Avro's own encoder wrote the input:"
                + " it reads each character as a byte, so other text becomes a wrong number");
    }

    /** Tells whether plain JSON selects this branch. False also if the steps are used up. */
    boolean selects(Schema union, JsonNode json, int index) {
        output.reset();
        try {
            return namedIndex(union, json) == null && fittingBranch(union, json, Notation.PLAIN, 0) == index;
        } catch (AvroMismatch _) {
            return false;
        }
    }

    /** Accepts any text for an enum or a fixed, because Apache Avro does, and so producers have such schemas. */
    static void checkDefaults(List<Schema> namedTypes) throws InvalidSchemaException {
        AvroWriter writer = new AvroWriter(new InputNotation(), STEPS_MAX);
        writer.checksDefaults = true;
        for (Schema type : namedTypes) {
            for (Schema.Field field :
                    type.getType() == Schema.Type.RECORD ? type.getFields() : List.<Schema.Field>of()) {
                try {
                    if (field.hasDefaultValue()) {
                        writer.value(field.schema(), Accessor.defaultValue(field), Notation.DEFAULT, 0);
                        writer.output.reset();
                    }
                } catch (AvroMismatch e) {
                    throw new InvalidSchemaException(
                            "Invalid default in " + type.getFullName() + ". "
                                    + e.within(field.name()).describe(),
                            e);
                }
            }
        }
    }

    private byte[] payload(Schema schema, JsonNode json, Notation notation) throws AvroMismatch {
        if (schema.getType() == Schema.Type.BYTES) {
            return bytes(schema, json, notation);
        }
        value(schema, json, notation, 0);
        return output.toByteArray();
    }

    private void value(Schema type, JsonNode json, Notation notation, int depth) throws AvroMismatch {
        charge(1L + (json.isTextual() ? json.textValue().length() / BYTES_PER_STEP : 0));
        if (depth > SchemaLimits.DEPTH_MAX) {
            throw AvroMismatch.tooDeep();
        }
        if (checksDefaults
                && json.isTextual()
                && (type.getType() == Schema.Type.ENUM || type.getType() == Schema.Type.FIXED)) {
            return;
        }
        switch (type.getType()) {
            case NULL -> require(json.isNull(), type, json);
            case BOOLEAN -> {
                boolean inText =
                        notation != Notation.DEFAULT && List.of("true", "false").contains(json.asText());
                require(json.isBoolean() || inText, type, json);
                output.write(json.asBoolean() ? 1 : 0);
            }
            case INT, LONG -> output.writeLong(wholeNumber(type, json, notation));
            case FLOAT ->
                output.writeLittleEndian(Float.floatToIntBits((float) fraction(type, json, notation)), Float.BYTES);
            case DOUBLE ->
                output.writeLittleEndian(Double.doubleToLongBits(fraction(type, json, notation)), Double.BYTES);
            case STRING -> {
                require(json.isTextual(), type, json);
                if (notation != Notation.DEFAULT && type.getLogicalType() != null) {
                    AvroLogicalValues.uuid(json);
                }
                output.writeWithLength(json.textValue().getBytes(StandardCharsets.UTF_8));
            }
            case BYTES -> output.writeWithLength(bytes(type, json, notation));
            case FIXED -> {
                byte[] bytes = bytes(type, json, notation);
                if (bytes.length != type.getFixedSize()) {
                    throw new AvroMismatch("expected " + type.getFixedSize() + " bytes, but found " + bytes.length);
                }
                output.writeBytes(bytes);
            }
            case ENUM -> {
                if (!json.isTextual() || !type.hasEnumSymbol(json.textValue())) {
                    throw AvroMismatch.expected("one of " + firstOf(type.getEnumSymbols().stream()), json);
                }
                output.writeLong(type.getEnumOrdinal(json.textValue()));
            }
            case RECORD -> fields(type, json, notation, depth + 1);
            case ARRAY -> items(type, json, notation, depth + 1);
            case MAP -> entries(type, json, notation, depth + 1);
            case UNION -> {
                if (notation == Notation.AVRO_JSON && !json.isNull()) {
                    namedBranch(type, json, depth);
                } else {
                    plainBranch(type, json, notation, depth);
                }
            }
        }
    }

    private long wholeNumber(Schema type, JsonNode json, Notation notation) throws AvroMismatch {
        boolean inText = json.isTextual() && notation != Notation.DEFAULT;
        boolean isStoredNumber = json.isNumber()
                && (AvroLogicalValues.name(type).startsWith("time-")
                        || (input.options().jsonEncoding() == JsonEncoding.avro
                                && input.options().unit() == null));
        if (type.getLogicalType() != null && notation != Notation.DEFAULT && !isStoredNumber) {
            return AvroLogicalValues.toNumber(type, json, input.times());
        }
        require(json.isNumber() || inText, type, json);
        try {
            BigDecimal number = AvroLogicalValues.number(json);
            // A double of this size has lost digits.
            require(!json.isDouble() || Math.abs(json.doubleValue()) < 0x1p53, type, json);
            return type.getType() == Schema.Type.INT ? number.intValueExact() : number.longValueExact();
        } catch (ArithmeticException e) {
            throw AvroMismatch.expected("a whole number within the range of " + type.getName(), json);
        }
    }

    private static double fraction(Schema type, JsonNode json, Notation notation) throws AvroMismatch {
        if (List.of("NaN", "Infinity", "-Infinity").contains(json.asText())) {
            return Double.parseDouble(json.asText());
        }
        require(json.isNumber() || (json.isTextual() && notation != Notation.DEFAULT), type, json);
        if (json.isTextual()) {
            AvroLogicalValues.number(json);
        }
        double value;
        try {
            // Rounding to a double first would change some floats.
            value = type.getType() == Schema.Type.FLOAT
                    ? Float.parseFloat(json.asText())
                    : Double.parseDouble(json.asText());
        } catch (NumberFormatException _) {
            throw AvroMismatch.expected("a number", json);
        }
        if (Double.isInfinite(value)) {
            throw AvroMismatch.expected("a number within the range of " + type.getName(), json);
        }
        return value;
    }

    private byte[] bytes(Schema type, JsonNode json, Notation notation) throws AvroMismatch {
        String text = json.asText();
        if (type.getLogicalType() != null && notation != Notation.DEFAULT) {
            boolean isDeclared = input.options().jsonEncoding() == JsonEncoding.avro;
            if (!json.isTextual()
                    || (!isDeclared && DECIMAL_OR_UUID.matcher(text).matches())) {
                return AvroLogicalValues.toBytes(type, json);
            }
            byte[] bytes = notation == Notation.PLAIN
                    ? AvroLogicalValues.toBytes(type, json)
                    : logicalBytes(type, json, isDeclared);
            dependsOnEncoding = true;
            return bytes;
        }
        if (notation != Notation.DEFAULT
                && AvroLogicalValues.declaresDecimal(type)
                && (json.isNumber() || NUMBER.matcher(json.asText()).matches())) {
            throw new AvroMismatch("the decimal has an invalid precision or scale, so " + SchemaJson.excerpt(json)
                    + " would not be stored as a number. Register a version that has both as numbers without quotes");
        }
        byte[] bytes = rawBytes(type, json, notation);
        dependsOnEncoding |= notation != Notation.DEFAULT && bytes.length > 0;
        return bytes;
    }

    private byte[] logicalBytes(Schema type, JsonNode json, boolean isDeclared) throws AvroMismatch {
        byte[] bytes = rawBytes(type, json, Notation.AVRO_JSON);
        if (!AvroLogicalValues.isValid(type, bytes)) {
            throw AvroMismatch.expected("a number within the precision of the decimal", json);
        }
        boolean isBinary = BINARY.matcher(json.asText()).find();
        foundReadableDecimal |= !isBinary;
        boolean mayBeAmount = input.hasDecimalsAsBytes()
                ? AMOUNT.matcher(json.asText()).find()
                : json.asText().chars().anyMatch(Character::isDigit);
        if (!isDeclared && !isBinary && mayBeAmount) {
            throw new AvroMismatch(
                    "expected a number like 12.50, but found " + SchemaJson.excerpt(json) + bytesAdvice());
        }
        if (isBinary) {
            input.observeDecimalAsBytes();
        }

        return bytes;
    }

    private static byte[] rawBytes(Schema type, JsonNode json, Notation notation) throws AvroMismatch {
        String text = json.asText();
        require(json.isTextual() || json.isBinary(), type, json);
        if (notation == Notation.PLAIN || json.isBinary()) {
            try {
                byte[] bytes = Base64.getDecoder().decode(text);
                if (Base64.getEncoder().encodeToString(bytes).equals(text)) {
                    return bytes;
                }
            } catch (IllegalArgumentException e) {
                throw AvroMismatch.expected("bytes in base64", json);
            }
            throw AvroMismatch.expected("bytes in base64 with padding", json);
        }
        if (text.chars().anyMatch(character -> character > 0xFF)) {
            throw AvroMismatch.expected("bytes as characters up to U+00FF", json);
        }
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private void fields(Schema type, JsonNode json, Notation notation, int depth) throws AvroMismatch {
        require(json.isObject(), type, json);
        charge(json.size());
        for (Map.Entry<String, JsonNode> entry : json.properties()) {
            if (type.getField(entry.getKey()) == null && notation != Notation.DEFAULT) {
                throw new AvroMismatch(type.getFullName() + " has no such field. Its fields are "
                                + firstOf(type.getFields().stream().map(Schema.Field::name)))
                        .within(entry.getKey());
            }
        }
        for (Schema.Field field : type.getFields()) {
            JsonNode given = json.get(field.name());
            if (given != null) {
                inner(field.name(), field.schema(), given, notation, depth);
            } else if (field.hasDefaultValue()) {
                inner(field.name(), field.schema(), Accessor.defaultValue(field), Notation.DEFAULT, depth);
            } else {
                throw new AvroMismatch("the value is missing, and the field has no default").within(field.name());
            }
        }
    }

    private void items(Schema type, JsonNode json, Notation notation, int depth) throws AvroMismatch {
        require(json.isArray(), type, json);
        if (!json.isEmpty()) {
            output.writeLong(json.size());
        }
        for (int i = 0; i < json.size(); i++) {
            inner("[" + i + "]", type.getElementType(), json.get(i), notation, depth);
        }
        output.writeLong(0);
    }

    private void entries(Schema type, JsonNode json, Notation notation, int depth) throws AvroMismatch {
        require(json.isObject(), type, json);
        if (!json.isEmpty()) {
            output.writeLong(json.size());
        }
        for (Map.Entry<String, JsonNode> entry : json.properties()) {
            charge(entry.getKey().length() / BYTES_PER_STEP);
            output.writeWithLength(entry.getKey().getBytes(StandardCharsets.UTF_8));
            inner(entry.getKey(), type.getValueType(), entry.getValue(), notation, depth);
        }
        output.writeLong(0);
    }

    private void inner(String step, Schema type, JsonNode json, Notation notation, int depth) throws AvroMismatch {
        try {
            value(type, json, notation, depth);
        } catch (AvroMismatch e) {
            throw e.within(step);
        }
    }

    private void namedBranch(Schema union, JsonNode json, int depth) throws AvroMismatch {
        String name = json.isObject() && json.size() == 1 ? json.fieldNames().next() : "";
        Integer index = union.getIndexNamed(name);
        if (index == null) {
            throw AvroMismatch.expected(
                    "an object with one of the keys "
                            + firstOf(union.getTypes().stream().map(Schema::getFullName)) + ", as for the other unions",
                    json);
        }
        foundBranchName = true;
        output.writeLong(index);
        value(union.getTypes().get(index), json.path(name), Notation.AVRO_JSON, depth);
    }

    private static @Nullable Integer namedIndex(Schema union, JsonNode json) {
        JsonNode name = json.path(NamedBranch.TYPE);
        return name.isTextual() ? union.getIndexNamed(name.textValue()) : null;
    }

    private void plainBranch(Schema union, JsonNode json, Notation notation, int depth) throws AvroMismatch {
        Integer index = notation == Notation.PLAIN ? namedIndex(union, json) : null;
        if (index == null) {
            fittingBranch(union, json, notation, depth);
            return;
        }
        Schema branch = union.getTypes().get(index);
        charge(json.size());
        ObjectNode fields = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) json);
        fields.remove(NamedBranch.TYPE);
        boolean isRecord = branch.getType() == Schema.Type.RECORD;
        if (!isRecord && (fields.size() != 1 || !fields.has(NamedBranch.VALUE))) {
            throw new AvroMismatch("expected only the field 'value' beside '@type'");
        }
        output.writeLong(index);
        value(branch, isRecord ? fields : fields.path(NamedBranch.VALUE), notation, depth);
    }

    /** Writes the value in the best branch that it fits, and returns the index of that branch. */
    private int fittingBranch(Schema union, JsonNode json, Notation notation, int depth) throws AvroMismatch {
        List<Schema> branches = union.getTypes();
        charge(branches.size());
        List<Integer> candidates = IntStream.range(0, branches.size())
                .filter(index -> branches.get(index).getType() == Schema.Type.NULL ? json.isNull() : !json.isNull())
                .boxed()
                .sorted(Comparator.comparingInt(
                        index -> notation == Notation.DEFAULT ? 0 : rank(branches.get(index), json)))
                .toList();
        AvroMismatch deepest = null;
        int chosen = -1;
        for (int index : candidates) {
            Schema branch = branches.get(index);
            if (chosen >= 0 && (notation == Notation.DEFAULT || !areRivals(branches.get(chosen), branch, json))) {
                continue;
            }
            AvroMismatch failure = tryBranch(branch, index, json, notation, depth);
            if (failure != null) {
                deepest = deepest == null || failure.depth() > deepest.depth() ? failure : deepest;
            } else if (chosen >= 0) {
                throw AvroMismatch.ambiguous(
                        "the object fits both " + branches.get(chosen).getFullName() + " and " + branch.getFullName()
                                + ". Name one in it, as in \"@type\": \"" + branch.getFullName() + "\"");
            } else {
                chosen = index;
            }
        }
        if (chosen >= 0) {
            return chosen;
        }
        throw deepest != null && (candidates.size() == 1 || deepest.depth() > 0)
                ? deepest
                : AvroMismatch.expected("one of " + AvroText.describe(union), json);
    }

    /** Returns the reason, and writes nothing, if the value does not fit. */
    private @Nullable AvroMismatch tryBranch(Schema branch, int index, JsonNode json, Notation notation, int depth)
            throws AvroMismatch {
        int start = output.size();
        try {
            output.writeLong(index);
            value(branch, json, notation, depth);
            return null;
        } catch (AvroMismatch e) {
            if (e.isAmbiguous()) {
                throw e;
            }
            charge(STEPS_PER_FAILED_BRANCH);
            output.truncate(start);
            return e;
        }
    }

    private static boolean areRivals(Schema chosen, Schema other, JsonNode json) {
        return chosen.getType() == Schema.Type.RECORD
                && other.getType() == Schema.Type.RECORD
                && rank(chosen, json) == rank(other, json)
                && json.propertyStream().allMatch(entry -> other.getField(entry.getKey()) != null);
    }

    /** Branches that keep the value as it is come first. */
    private static int rank(Schema branch, JsonNode json) {
        if (branch.getLogicalType() != null) {
            return json.isTextual() ? 1 : 0;
        }
        return switch (branch.getType()) {
            case INT, LONG -> json.isIntegralNumber() ? 0 : 4;
            case DOUBLE, BYTES, FIXED -> 2;
            case FLOAT, BOOLEAN -> 3;
            case RECORD -> branch.getFields().size() == json.size() ? 0 : 1;
            case MAP -> 1;
            default -> 0;
        };
    }

    private void charge(long work) throws AvroMismatch {
        steps += work;
        if (steps > stepsMax) {
            throw new AvroMismatch("the value is too large, or fits too many union branches in part");
        }
    }

    private static void require(boolean fits, Schema type, JsonNode json) throws AvroMismatch {
        if (!fits) {
            throw AvroMismatch.expected(AvroText.describe(type), json);
        }
    }

    private static String firstOf(Stream<String> names) {
        return SchemaJson.excerpt(names.limit(100).map(SchemaJson::excerpt).toList(), 200);
    }
}
