package io.millrace.connect.converter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Names the types within one schema. Connect allows any text as a name, and different structs with the same name. */
final class TypeNames {
    private static final Pattern NOT_ALLOWED = Pattern.compile("[^A-Za-z0-9_]");
    private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");

    private final Set<String> used = new HashSet<>();
    private final Map<List<?>, String> structs = new HashMap<>();

    /** Replaces the characters that Avro and Protobuf do not allow in a name. Those outside ASCII keep their code, or many names would be equal. */
    private static String identifier(String name) {
        String replaced = escape(name, NOT_ASCII).replaceAll(NOT_ALLOWED.pattern(), "_");
        return replaced.isEmpty() || Character.isDigit(replaced.charAt(0)) ? '_' + replaced : replaced;
    }

    private static String escape(String name, Pattern characters) {
        return characters
                .matcher(name)
                .replaceAll(found -> "_u%04x".formatted(found.group().codePointAt(0)));
    }

    /** Returns a different name for each field. One that is allowed stays as it is. */
    static List<String> identifiers(List<Field> fields) {
        Map<String, Long> counts = fields.stream()
                .collect(Collectors.groupingBy(field -> identifier(field.name()), Collectors.counting()));
        var taken = new TypeNames();
        fields.forEach(field -> taken.used.add(field.name()));
        List<String> names = new ArrayList<>();
        for (Field field : fields) {
            String name = identifier(field.name());
            boolean collides = counts.getOrDefault(name, 0L) > 1;
            names.add(
                    name.equals(field.name())
                            ? name
                            : taken.reserve(collides ? identifier(escape(field.name(), NOT_ALLOWED)) : name));
        }
        return names;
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
