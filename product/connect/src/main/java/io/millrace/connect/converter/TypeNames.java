package io.millrace.connect.converter;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Names the types within one schema. Connect allows any text as a name, and different structs with the same name. */
final class TypeNames {
    private final Set<String> used = new HashSet<>();
    private final Map<List<?>, String> structs = new HashMap<>();

    /** Replaces the characters that Avro and Protobuf do not allow in a name. */
    static String identifier(String name) {
        String replaced = name.replaceAll("[^A-Za-z0-9_]", "_");
        return replaced.isEmpty() || Character.isDigit(replaced.charAt(0)) ? '_' + replaced : replaced;
    }

    static String qualified(String name) {
        return Stream.of(name.split("\\.", -1)).map(TypeNames::identifier).collect(Collectors.joining("."));
    }

    /** Appends a number if the name is in use. */
    String reserve(String wanted) {
        String name = wanted;
        for (int number = 2; !used.add(name); number++) {
            name = wanted + number;
        }
        return name;
    }

    String reserve(Schema struct, String wanted) {
        String name = reserve(wanted);
        structs.put(definition(struct), name);
        return name;
    }

    /** The name of an earlier struct that differs at most in being optional and in its default. */
    @Nullable
    String find(Schema struct) {
        return structs.get(definition(struct));
    }

    private static List<?> definition(Schema struct) {
        return Arrays.asList(struct.name(), struct.version(), struct.doc(), struct.parameters(), struct.fields());
    }
}
