package io.millrace.formats.registry;

import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;

/**
 * Collects the schemas that one schema refers to, directly or not. If several have one name, the nearest reference counts, so that a schema
 * can use a later version of a file than its imports do.
 */
public final class SchemaImports {
    private SchemaImports() {}

    /** Reads a referenced schema. */
    public interface Lookup<E extends Exception> {
        SchemaSource read(SchemaReference reference) throws E, InvalidSchemaException;
    }

    public static <E extends Exception> SchemaText resolve(SchemaSource source, Lookup<E> lookup)
            throws E, InvalidSchemaException {
        Map<String, SchemaSource> byName = new HashMap<>();
        Set<SchemaReference> chosen = new HashSet<>();
        Deque<SchemaReference> waiting = new ArrayDeque<>(source.references());
        long bytes = 0;
        while (!waiting.isEmpty()) {
            SchemaReference reference = waiting.removeFirst();
            if (!byName.containsKey(reference.name())) {
                SchemaSource imported = lookup.read(reference);
                byName.put(reference.name(), imported);
                chosen.add(reference);
                bytes += Utils.utf8Length(imported.text());
                if (byName.size() > SchemaLimits.IMPORTS_MAX || bytes > SchemaLimits.IMPORT_BYTES_MAX) {
                    throw new InvalidSchemaException("The direct and indirect references exceed the limit of "
                            + SchemaLimits.IMPORTS_MAX + " schemas or " + SchemaLimits.IMPORT_BYTES_MAX + " bytes");
                }
                waiting.addAll(imported.references());
            }
        }
        List<SchemaText.Import> imports = new ArrayList<>();
        moveInOrder(source, byName, chosen, imports);
        return new SchemaText(source.type(), source.text(), imports);
    }

    private static void moveInOrder(
            SchemaSource source,
            Map<String, SchemaSource> from,
            Set<SchemaReference> chosen,
            List<SchemaText.Import> to) {
        for (SchemaReference reference : source.references()) {
            SchemaSource imported = from.remove(reference.name());
            if (imported != null) {
                moveInOrder(imported, from, chosen, to);
                to.add(new SchemaText.Import(
                        reference.name(),
                        imported.text(),
                        imported.references().stream()
                                .filter(own -> !chosen.contains(own))
                                .map(SchemaReference::name)
                                .collect(Collectors.toSet())));
            }
        }
    }
}
