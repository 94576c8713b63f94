package io.millrace.formats.schema;

import java.util.List;
import java.util.Set;

/**
 * A schema with all that is needed to parse it.
 *
 * @param text for Protobuf, either source text or a FileDescriptorProto in base64
 * @param imports the schemas that it refers to, also indirectly. Each comes once, after those that it refers to
 */
public record SchemaText(SchemaType type, String text, List<Import> imports) {
    public SchemaText {
        imports = List.copyOf(imports);
    }

    public SchemaText(SchemaType type, String text) {
        this(type, text, List.of());
    }

    /** The length of the text and of all imports. A parsed schema takes up to {@link SchemaLimits#PARSED_BYTES_PER_CHARACTER} bytes for each. */
    public long characters() {
        return text.length()
                + imports.stream().mapToLong(each -> each.text().length()).sum();
    }

    /**
     * @param name as in {@link SchemaReference}
     * @param replaced the names of its own references for which the imports have another version
     */
    public record Import(String name, String text, Set<String> replaced) {
        public Import(String name, String text) {
            this(name, text, Set.of());
        }
    }
}
