package io.millrace.formats.protobuf;

import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.TextFormat;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaLimits;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Source text that is prepared for Wire's parser, with the same line numbers. It limits nesting before that parser recurses, and rewrites what
 * protoc accepts and Wire does not:
 *
 * <ul>
 *   <li>Comments and empty statements are removed, and integers are decimal. Names and negative numbers have no white space.
 *   <li>Strings are escaped, so that each of their characters stands for one byte.
 *   <li>The value of an option in braces or brackets is replaced by a name for {@link #literal}.
 *   <li>The name of an option with parentheses, such as {@code features.(pb.java).utf8_validation}, is replaced by a word for
 *       {@link #optionName}.
 *   <li>Edition 2023 is declared as proto3, which has nearly the same grammar.
 * </ul>
 */
final class SourceText {
    static final String EDITION = "2023";

    /** Wire compares each type of a file with all earlier ones. */
    private static final int BLOCKS_MAX = 10_000;

    private static final String PLACEHOLDER = "__literal.";
    private static final String NAME_PLACEHOLDER = "__name.";
    private static final Pattern NAME_PART = Pattern.compile("\\((\\.?\\w[\\w.]*)\\)|(\\w+)");
    private static final Pattern HEXADECIMAL = Pattern.compile("0[xX][0-9a-fA-F]{1,16}");
    private static final Pattern OCTAL = Pattern.compile("0[0-7]{1,22}");
    private static final String SYMBOLS = "{}[]<>()=;,:-/";
    private static final Set<String> STATEMENT_ENDS = Set.of(";", "{", "}");
    /** A dot after these words begins a full name. */
    private static final Set<String> BEFORE_NAMES = Set.of("optional", "required", "repeated", "stream", "extend");

    private final String source;
    private final StringBuilder prepared = new StringBuilder();
    private final List<String> literals = new ArrayList<>();
    private final List<List<NamePart>> names = new ArrayList<>();
    /** The first word of each open block. */
    private final Deque<String> blocks = new ArrayDeque<>();

    private int position;
    private int line = 1;
    private int depth;
    private int blockCount;
    private boolean isEdition;
    /** Whether the position is between the brackets of a list of options. */
    private boolean isInOptions;

    SourceText(String source) throws InvalidSchemaException {
        this.source = source;
        String previous = ";";
        String keyword = "";
        boolean followsOption = false;
        for (String token = next(); !token.isEmpty(); token = next()) {
            boolean startsStatement = STATEMENT_ENDS.contains(previous);
            keyword = startsStatement ? token : keyword;
            boolean startsName = isInOptions ? previous.equals("[") || previous.equals(",") : followsOption;
            followsOption = startsStatement && token.equals("option");
            if (startsName && !token.equals("=") && !token.equals("]")) {
                String name = readOptionName(token);
                prepared.append(name).append(" =");
                previous = "=";
                continue;
            }
            String rewritten = token.equals(";") && startsStatement ? "" : rewrite(token, previous, keyword);
            prepared.append(rewritten);
            previous = rewritten.startsWith(PLACEHOLDER) ? rewritten : token;
        }
        if (!blocks.isEmpty()) {
            throw error("the text ends before the '}' that closes the " + blocks.peek());
        }
    }

    static InvalidSchemaException unsupportedEdition(String edition) {
        return new InvalidSchemaException("Protobuf edition " + edition + " is not supported. Use edition = \""
                + EDITION + "\", syntax = \"proto3\" or syntax = \"proto2\"");
    }

    String prepared() {
        return prepared.toString();
    }

    boolean isEdition() {
        return isEdition;
    }

    /** The value of an option in Protobuf's text format, given the word that Wire has read for it. */
    String literal(String word) {
        return word.startsWith(PLACEHOLDER)
                ? literals.get(Integer.parseInt(word.substring(PLACEHOLDER.length())))
                : word;
    }

    /** The parts of the name of an option, given the word that Wire has read for it. */
    List<NamePart> optionName(String word) {
        return word.startsWith(NAME_PLACEHOLDER)
                ? names.get(Integer.parseInt(word.substring(NAME_PLACEHOLDER.length())))
                : Arrays.stream(word.split("\\.", -1))
                        .map(part -> namePart(part, false))
                        .toList();
    }

    private static NamePart namePart(String name, boolean isExtension) {
        return NamePart.newBuilder()
                .setNamePart(name)
                .setIsExtension(isExtension)
                .build();
    }

    /** Reads up to and including the equals sign, and returns one word for Wire. */
    private String readOptionName(String first) throws InvalidSchemaException {
        var name = new StringBuilder();
        for (String token = first; !token.equals("="); token = next()) {
            boolean joinsWords =
                    !name.isEmpty() && !token.isEmpty() && areTwoWords(name.charAt(name.length() - 1), token.charAt(0));
            if (token.isEmpty() || joinsWords || !(isWordPart(token.charAt(0)) || "()".contains(token))) {
                throw error("expected '=' after the name of an option");
            }
            name.append(token);
        }
        if (name.indexOf("(") < 0 && name.indexOf(NAME_PLACEHOLDER) != 0) {
            return name.toString(); // Wire has to see "default" and "json_name"
        }
        List<NamePart> parts = new ArrayList<>();
        Matcher part = NAME_PART.matcher(name);
        for (int start = 0; start <= name.length(); start = part.end() + 1) {
            if (!part.region(start, name.length()).lookingAt()
                    || (part.end() < name.length() && name.charAt(part.end()) != '.')) {
                throw error("the name of an option must look like features.(pb.java).utf8_validation");
            }
            parts.add(part.group(1) == null ? namePart(part.group(), false) : namePart(part.group(1), true));
        }
        names.add(parts);
        return NAME_PLACEHOLDER + (names.size() - 1);
    }

    private static boolean areTwoWords(char left, char right) {
        return isWordPart(left) && isWordPart(right) && left != '.' && right != '.';
    }

    private String rewrite(String token, String previous, String keyword) throws InvalidSchemaException {
        if (previous.equals("=") && (token.equals("{") || token.equals("["))) {
            literals.add(readLiteral(token));
            return PLACEHOLDER + (literals.size() - 1);
        }
        if (token.equals("{")) {
            openBlock(keyword);
        } else if (token.equals("}")) {
            blocks.poll();
        } else if (token.equals("[") || token.equals("]")) {
            isInOptions = token.equals("[");
        }
        if (keyword.equals("edition") && blocks.isEmpty()) {
            return rewriteEdition(token);
        }
        if (isString(token)) {
            return escaped(token);
        }
        if (token.equals("-")) {
            String number = next();
            if (number.isEmpty() || !isWordPart(number.charAt(0))) {
                throw error("expected a number after '-'");
            }
            return "-" + decimal(number);
        }
        boolean isReservedName = keyword.equals("reserved")
                && (previous.equals("reserved") || previous.equals(","))
                && Character.isJavaIdentifierStart(token.charAt(0));
        return isEdition && isReservedName ? '"' + token + '"' : decimal(wholeName(token));
    }

    /** Adds the further parts of a name that has white space beside its dots, as long names have at the end of a line. */
    private String wholeName(String first) throws InvalidSchemaException {
        if (!isWordPart(first.charAt(0)) || Character.isDigit(first.charAt(0)) || BEFORE_NAMES.contains(first)) {
            return first;
        }
        var name = new StringBuilder(first);
        while (true) {
            int start = position;
            int startLine = line;
            int length = prepared.length();
            skipSpaceAndComments();
            if (position == source.length()
                    || !isWordPart(source.charAt(position))
                    || areTwoWords(name.charAt(name.length() - 1), source.charAt(position))) {
                position = start;
                line = startLine;
                prepared.setLength(length);
                return name.toString();
            }
            name.append(next());
        }
    }

    private void openBlock(String keyword) throws InvalidSchemaException {
        if ("extend".equals(blocks.peek())) {
            throw error("a group in an extension is not supported. Use a message");
        }
        if (++blockCount > BLOCKS_MAX) {
            throw error("the schema has more than " + BLOCKS_MAX + " messages, enums and other blocks");
        }
        blocks.push(keyword);
    }

    private String rewriteEdition(String token) throws InvalidSchemaException {
        if (!isString(token)) {
            return token.equals("edition") ? "syntax" : token;
        }
        String edition = token.substring(1, token.length() - 1);
        if (!edition.equals(EDITION)) {
            throw unsupportedEdition(edition);
        }
        isEdition = true;
        return "\"proto3\"";
    }

    private String readLiteral(String opening) throws InvalidSchemaException {
        var literal = new StringBuilder(opening);
        int outerDepth = depth - 1;
        String previous = opening;
        while (depth > outerDepth) {
            String token = next();
            if (token.isEmpty()) {
                throw error("the value of an option is not closed");
            }
            boolean isAttached = previous.equals("-") || token.equals(":") || token.equals(",");
            literal.append(isAttached ? "" : " ").append(token);
            previous = token;
        }
        return literal.toString();
    }

    private String escaped(String string) throws InvalidSchemaException {
        try {
            return '"'
                    + TextFormat.escapeBytes(TextFormat.unescapeBytes(string.substring(1, string.length() - 1)))
                    + '"';
        } catch (TextFormat.InvalidEscapeSequenceException e) {
            throw new InvalidSchemaException("Line " + line + ": " + e.getMessage(), e);
        }
    }

    private static String decimal(String token) {
        if (token.charAt(0) == '0' && HEXADECIMAL.matcher(token).matches()) {
            return new BigInteger(token.substring(2), 16).toString();
        }
        if (token.charAt(0) == '0' && OCTAL.matcher(token).matches()) {
            return new BigInteger(token, 8).toString();
        }
        return token.replace("+", "");
    }

    private static boolean isString(String token) {
        return token.charAt(0) == '"' || token.charAt(0) == '\'';
    }

    /** Returns the next token, or an empty one at the end. Copies the white space before it. */
    private String next() throws InvalidSchemaException {
        skipSpaceAndComments();
        if (position == source.length()) {
            return "";
        }
        int start = position;
        char first = source.charAt(position++);
        if (first == '"' || first == '\'') {
            skipString(first);
        } else if (isWordPart(first)) {
            while (position < source.length() && (isWordPart(source.charAt(position)) || isExponentSign(start))) {
                position++;
            }
        } else if (SYMBOLS.indexOf(first) < 0) {
            int codePoint = source.codePointAt(start);
            throw error(String.format(Locale.ROOT, "unexpected character '%c' (U+%04X)", codePoint, codePoint));
        } else if ("{[<(".indexOf(first) >= 0 && ++depth > SchemaLimits.DEPTH_MAX) {
            throw error("the schema is nested more than " + SchemaLimits.DEPTH_MAX + " levels deep");
        } else if ("}]>)".indexOf(first) >= 0 && --depth < 0) {
            throw error("unexpected '" + first + "'");
        }
        return source.substring(start, position);
    }

    private boolean isExponentSign(int wordStart) {
        return "+-".indexOf(source.charAt(position)) >= 0
                && "eE".indexOf(source.charAt(position - 1)) >= 0
                && !Character.isLetter(source.charAt(wordStart));
    }

    private static boolean isWordPart(char c) {
        return c < 128 && (Character.isLetterOrDigit(c) || c == '_' || c == '.');
    }

    private void skipString(char quote) throws InvalidSchemaException {
        while (position < source.length() && source.charAt(position) != '\n') {
            char c = source.charAt(position++);
            if (c == quote) {
                return;
            }
            position += c == '\\' ? 1 : 0;
        }
        throw error("a string is not closed");
    }

    private void skipSpaceAndComments() throws InvalidSchemaException {
        while (position < source.length()) {
            char c = source.charAt(position);
            int end = position + 1;
            if (source.startsWith("//", position)) {
                while (end < source.length() && source.charAt(end) != '\n' && source.charAt(end) != '\r') {
                    end++;
                }
            } else if (source.startsWith("/*", position)) {
                end = source.indexOf("*/", position + 2) + 2;
                if (end < 2) {
                    throw error("a comment is not closed");
                }
            } else if (!Character.isWhitespace(c) && !Character.isSpaceChar(c) && c != '\uFEFF') {
                return;
            }
            prepared.append(' ');
            for (; position < end; position++) {
                if (source.charAt(position) == '\n'
                        || (source.charAt(position) == '\r' && !source.startsWith("\n", position + 1))) {
                    prepared.append('\n');
                    line++;
                }
            }
        }
    }

    private InvalidSchemaException error(String reason) {
        return new InvalidSchemaException("Line " + line + ": " + reason);
    }
}
