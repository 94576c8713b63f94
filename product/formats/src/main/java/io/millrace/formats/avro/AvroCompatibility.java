package io.millrace.formats.avro;

import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.ValuePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of schema resolution in Avro's specification. Compares each pair of types once, without recursion. The library's own
 * check names positions instead of fields, and repeats a problem for every path to a shared type.
 */
final class AvroCompatibility {
    private static final int PROBLEMS_MAX = 20;
    private static final int STEPS_MAX = 10_000_000;

    private final Deque<Comparison> pending = new ArrayDeque<>();
    private final Set<Schema.SeenPair> seen = new HashSet<>();
    private final IdentityHashMap<Schema, Set<String>> aliases = new IdentityHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private long steps;

    private record Comparison(Schema reader, Schema writer, ValuePath path) {}

    private AvroCompatibility() {}

    static List<String> problems(Schema reader, Schema writer) {
        AvroCompatibility check = new AvroCompatibility();
        check.add(reader, writer, ValuePath.ROOT);
        while (!check.pending.isEmpty() && check.problems.size() < PROBLEMS_MAX) {
            if (check.steps > STEPS_MAX) {
                check.problems.add("The reader's and the writer's schema are too complex to compare");
                break;
            }
            check.compare(check.pending.remove());
        }
        return List.copyOf(check.problems);
    }

    private void add(Schema reader, Schema writer, ValuePath path) {
        steps += 20;
        if (seen.add(new Schema.SeenPair(reader, writer))) {
            pending.add(new Comparison(reader, writer, path));
        }
    }

    private void compare(Comparison comparison) {
        Schema reader = comparison.reader;
        for (Schema written : branches(comparison.writer)) {
            Schema match = bestMatch(reader, written);
            if (match == null) {
                boolean renamed = AvroText.isNamed(written) && reader.getType() == written.getType();
                report(
                        comparison.path,
                        "the reader's type " + AvroText.describe(reader) + " cannot read the writer's type "
                                + AvroText.describe(written)
                                + (renamed
                                        ? ". Keep the name, or give the reader the alias " + written.getFullName()
                                        : ""));
            } else if (reader.isUnion() || comparison.writer.isUnion()) {
                add(match, written, comparison.path);
            } else {
                compareContent(reader, written, comparison.path);
            }
        }
    }

    static List<Schema> branches(Schema type) {
        return type.isUnion() ? type.getTypes() : List.of(type);
    }

    /** The branch that a reader takes: the one with the same full name, or else the first that matches. */
    private @Nullable Schema bestMatch(Schema reader, Schema written) {
        Schema first = null;
        for (Schema branch : branches(reader)) {
            steps++;
            if (matches(branch, written)) {
                if (branch.getFullName().equals(written.getFullName())) {
                    return branch;
                }
                first = first == null ? branch : first;
            }
        }
        return first;
    }

    private boolean matches(Schema reader, Schema writer) {
        Schema.Type written = writer.getType();
        if (reader.getType() == written) {
            return reader.getName().equals(writer.getName())
                    || aliases.computeIfAbsent(reader, Schema::getAliases)
                            .contains(
                                    writer.getNamespace() == null && reader.getNamespace() != null
                                            ? "." + writer.getName()
                                            : writer.getFullName());
        }
        return switch (reader.getType()) {
            case LONG -> written == Schema.Type.INT;
            case FLOAT -> written == Schema.Type.INT || written == Schema.Type.LONG;
            case DOUBLE -> written == Schema.Type.INT || written == Schema.Type.LONG || written == Schema.Type.FLOAT;
            case STRING -> written == Schema.Type.BYTES;
            case BYTES -> written == Schema.Type.STRING;
            default -> false;
        };
    }

    private void compareContent(Schema reader, Schema writer, ValuePath path) {
        AvroLogicalChanges.problem(reader, writer).ifPresent(problem -> report(path, problem));
        switch (reader.getType()) {
            case RECORD -> reader.getFields().forEach(field -> compareField(field, writer, path.then(field.name())));
            case ARRAY -> add(reader.getElementType(), writer.getElementType(), path.then("[]"));
            case MAP -> add(reader.getValueType(), writer.getValueType(), path.then("*"));
            case FIXED -> {
                if (reader.getFixedSize() != writer.getFixedSize()) {
                    report(
                            path,
                            "the reader's size is " + reader.getFixedSize() + ", but the writer's is "
                                    + writer.getFixedSize());
                }
            }
            case ENUM -> {
                steps += writer.getEnumSymbols().size();
                List<String> missing = writer.getEnumSymbols().stream()
                        .filter(symbol -> !reader.hasEnumSymbol(symbol))
                        .toList();
                if (!missing.isEmpty() && reader.getEnumDefault() == null) {
                    report(
                            path,
                            "the reader's enum " + reader.getFullName() + " lacks the writer's symbols "
                                    + SchemaJson.excerpt(missing) + ", and has no default");
                }
            }
            default -> {}
        }
    }

    private void compareField(Schema.Field field, Schema writer, ValuePath path) {
        steps += 1 + field.aliases().size();
        List<Schema.Field> written = Stream.concat(Stream.of(field.name()), field.aliases().stream())
                .map(writer::getField)
                .filter(Objects::nonNull)
                .toList();
        written.forEach(source -> add(field.schema(), source.schema(), path));
        if (written.isEmpty() && !field.hasDefaultValue()) {
            report(path, "the reader has no default for it, and the writer does not have the field");
        }
    }

    private void report(ValuePath path, String reason) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(path.subject() + ": " + reason);
        }
    }
}
