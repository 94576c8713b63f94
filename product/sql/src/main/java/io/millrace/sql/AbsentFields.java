package io.millrace.sql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares the fields that no record has, if DuckDB cannot bind a query otherwise: {@code year(value.paid)} needs a time, and
 * {@code lambda item: item.sku} a field. It changes one field of the views at a time, and follows the changes that lead to another error.
 * The values of these fields stay NULL.
 */
final class AbsentFields {
    private static final int ATTEMPTS_MAX = 1_000;
    private static final int REMEMBERED_MAX = 256;
    private static final String UNTYPED = "\"NULL\"";

    /** The STRUCT makes DuckDB name the fields that the query reads from the elements of an empty list. */
    private static final String STRUCT = "STRUCT(\"millrace:none\" BOOLEAN)";

    private static final List<String> TYPES = List.of("TIMESTAMPTZ", "DATE", UNTYPED + "[]", STRUCT, STRUCT + "[]");

    /** In the text of a view, a space follows a name, but never a type. */
    private static final Pattern TOKEN = Pattern.compile("\"(?<name>(?:[^\"]|\"\")*+)\"(?<space> )?|STRUCT\\(");

    private static final Pattern MISSING_FIELD = Pattern.compile("Could not find key \"(.*)\" in struct");
    private static final Pattern LIKELY =
            Pattern.compile(Engine.UNTYPED_ARGUMENT + "|UNNEST requires|" + MISSING_FIELD);

    /** An operator has chosen the wrong overload for NULL, or a declared type is wrong. */
    private static final Pattern POSSIBLE =
            Pattern.compile("Binder Error: (Cannot (compare|mix|combine|extract field)|No function matches)");

    /** The mistake that the user has to see, instead of one about absent fields. */
    private static final Pattern UNRELATED = Pattern.compile("Catalog Error|Binder Error: (Referenced|.*GROUP BY)");

    /** Of the functions of text, only repeat takes an untyped argument for a BLOB, which would turn the text beside it into bytes. */
    private static final String UNTYPED_REPEAT =
            "CREATE OR REPLACE TEMP MACRO repeat(s " + UNTYPED + ", n) AS NULL, (s, n) AS system.main.repeat(s, n)";

    /** @param added the names of fields that only the query has */
    record Views(String statements, List<String> added) {}

    private final Engine engine;
    private final Query query;
    private final Map<String, Optional<Views>> remembered = new HashMap<>();

    AbsentFields(Engine engine, Query query) {
        this.engine = engine;
        this.query = query;
        if (query.tree().findValuesAsText("function_name").contains("repeat")) {
            engine.execute(UNTYPED_REPEAT);
        }
    }

    /**
     * Replaces the views by ones with which the query binds. If there are none, the result is empty.
     *
     * @param statements create the views with the types of all records
     */
    Optional<Views> declare(String statements, QueryException failure) {
        if (!matches(LIKELY, failure) && !matches(POSSIBLE, failure)) {
            return Optional.empty();
        }
        if (remembered.size() > REMEMBERED_MAX) {
            remembered.clear();
        }
        Optional<Views> found = remembered.computeIfAbsent(statements, this::search);
        engine.execute(found.map(Views::statements).orElse(statements));
        return found;
    }

    private Optional<Views> search(String statements) {
        Deque<Views> candidates = new ArrayDeque<>(List.of(new Views(statements, List.of())));
        Set<String> errors = new HashSet<>();
        for (int i = 0; i < ATTEMPTS_MAX && !candidates.isEmpty(); i++) {
            Views views = candidates.removeFirst();
            QueryException failure = bind(views);
            if (failure == null || matches(UNRELATED, failure)) {
                return Optional.of(views);
            }
            // The cause has the position in the query. An added field can bring back an earlier error.
            boolean isNew = errors.add(failure.getCause()
                    + (matches(MISSING_FIELD, failure) ? "" : views.added().toString()));
            if (isNew && matches(LIKELY, failure)) {
                changes(views, failure).reversed().forEach(candidates::addFirst);
            } else if (isNew && matches(POSSIBLE, failure)) {
                candidates.addAll(changes(views, failure));
            }
        }
        return Optional.empty();
    }

    private @Nullable QueryException bind(Views views) {
        try {
            engine.execute(views.statements());
            engine.execute("DESCRIBE " + query.text());
            return null;
        } catch (QueryException e) {
            engine.requireNotCancelled();
            return e;
        }
    }

    /** Returns each way to add the missing field to one STRUCT, or else to give a type to one field that the query names. */
    private List<Views> changes(Views views, QueryException failure) {
        Matcher missing = MISSING_FIELD.matcher(String.valueOf(failure.getMessage()));
        boolean lacksField = missing.find();
        String sql = query.text().toLowerCase(Locale.ROOT);
        List<Views> changes = new ArrayList<>();
        boolean isNamed = false;
        Matcher token = TOKEN.matcher(views.statements());
        while (token.find()) {
            if (token.group("space") != null) {
                isNamed = sql.contains(token.group("name").toLowerCase(Locale.ROOT));
            } else if (lacksField && token.group("name") == null) {
                String field = SqlText.identifier(missing.group(1)).replace("'", "''"); // types are within a literal
                changes.add(new Views(
                        replace(views, token, token.group() + field + ' ' + UNTYPED + ", "),
                        Stream.concat(views.added().stream(), Stream.of(missing.group(1)))
                                .toList()));
            } else if (!lacksField && isNamed && token.group().equals(UNTYPED)) {
                TYPES.forEach(type -> changes.add(new Views(replace(views, token, type), views.added())));
            }
        }
        return changes;
    }

    private static String replace(Views views, Matcher token, String text) {
        return new StringBuilder(views.statements())
                .replace(token.start(), token.end(), text)
                .toString();
    }

    private static boolean matches(Pattern kind, QueryException failure) {
        return kind.matcher(String.valueOf(failure.getMessage())).find();
    }
}
