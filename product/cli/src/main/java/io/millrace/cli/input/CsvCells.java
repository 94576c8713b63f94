package io.millrace.cli.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.SchemaJson;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the text of cells to the JSON that the fields of a schema expect. Rejects a number that has two meanings, unless earlier ones have shown the decimal mark. */
final class CsvCells {
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

    private final @Nullable Character decimalMark;
    /** Spreadsheets separate cells with semicolons where the comma is the decimal mark. */
    private final boolean suggestsDecimalComma;

    private final Set<Character> shownMarks = new HashSet<>();
    /** The columns in which a number like 1.234 was read before any number had shown the mark. */
    private final Set<String> assumedPoint = new HashSet<>();

    CsvCells(@Nullable Character decimalMark, char separator) {
        this.decimalMark = decimalMark;
        this.suggestsDecimalComma = separator == ';';
    }

    /** Returns null to leave the field out, so that it gets its default. */
    @Nullable
    JsonNode convert(String column, String cell, FieldKind kind) {
        String text = cell.strip();
        boolean isText = kind.type() == FieldKind.Type.TEXT;
        if (isText ? cell.isEmpty() : text.isEmpty()) {
            if (kind.nullable()) {
                return NullNode.getInstance();
            }
            return isText ? TextNode.valueOf("") : null;
        }
        return switch (kind.type()) {
            case TEXT -> TextNode.valueOf(cell);
            case TIME -> TextNode.valueOf(text);
            case INTEGER -> integer(column, text);
            case NUMBER -> fraction(column, text);
            case BOOLEAN -> bool(column, text);
            case JSON, ANY -> json(column, cell, kind);
        };
    }

    private JsonNode fraction(String column, String text) {
        if (text.equalsIgnoreCase("NaN")) {
            return TextNode.valueOf("NaN");
        }
        if (INFINITY.matcher(text).matches()) {
            return TextNode.valueOf(text.startsWith("-") ? "-Infinity" : "Infinity");
        }
        BigDecimal number = number(column, text, false);
        return number.signum() == 0 && text.startsWith("-") ? DoubleNode.valueOf(-0.0) : new DecimalNode(number);
    }

    private JsonNode integer(String column, String text) {
        BigDecimal number = number(column, text, true);
        // A spreadsheet shows a long number as 1.23457E+15, and saves it without the other digits.
        if (number.scale() < 0) {
            throw invalid(column, text, "an integer with all its digits");
        }
        try {
            return BigIntegerNode.valueOf(number.toBigIntegerExact());
        } catch (ArithmeticException _) {
            throw invalid(column, text, "an integer");
        }
    }

    private BigDecimal number(String column, String text, boolean isInteger) {
        CsvNumber cell = CsvNumber.of(text);
        if (!cell.isValid()) {
            throw invalid(
                    column,
                    text,
                    text.chars().anyMatch(Character::isDigit)
                            ? "a number"
                            : "a number. If it stands for no value, name it with --null-marker");
        }
        char mark;
        if (decimalMark != null) {
            mark = decimalMark;
        } else if (cell.isAmbiguous()) {
            mark = likelyMark(column, text, cell, isInteger);
        } else {
            mark = cell.withPoint() == null ? ',' : '.';
            if (cell.withPoint() == null || cell.withComma() == null) {
                shownMarks.add(mark);
            }
            if (mark == ',' && assumedPoint.contains(column)) {
                throw invalid(
                        column,
                        text,
                        "written with a decimal point, with which earlier rows were read. If that was wrong, send them again with --decimal-mark comma");
            }
        }
        BigDecimal number = cell.with(mark);
        if (number == null) {
            throw invalid(column, text, "a number with the decimal mark '" + mark + "'");
        }
        return number;
    }

    private char likelyMark(String column, String text, CsvNumber cell, boolean isInteger) {
        boolean contradictsColumn = shownMarks.contains(',') && assumedPoint.contains(column);
        if (shownMarks.size() == 1 && !contradictsColumn) {
            return shownMarks.iterator().next();
        }
        if (!shownMarks.isEmpty()
                || isInteger
                || suggestsDecimalComma
                || Objects.requireNonNull(cell.withPoint()).scale() == 0) {
            throw invalid(column, text, "clear without --decimal-mark point or --decimal-mark comma");
        }
        assumedPoint.add(column);
        return '.';
    }

    private static JsonNode bool(String column, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "1" -> BooleanNode.TRUE;
            case "false", "f", "no", "n", "0" -> BooleanNode.FALSE;
            default -> throw invalid(column, text, "true or false");
        };
    }

    private static JsonNode json(String column, String cell, FieldKind kind) {
        try {
            return JsonItems.parse(cell.getBytes(StandardCharsets.UTF_8));
        } catch (RecordFormatException _) {
            if (kind.type() == FieldKind.Type.JSON) {
                throw invalid(column, cell, "a JSON object or array");
            }
            return TextNode.valueOf(cell);
        }
    }

    private static RecordFormatException invalid(String column, String text, String expected) {
        return new RecordFormatException(
                "'" + SchemaJson.excerpt(text) + "' in the column '" + column + "' is not " + expected);
    }
}
