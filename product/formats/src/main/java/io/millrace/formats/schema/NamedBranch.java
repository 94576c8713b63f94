package io.millrace.formats.schema;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.LinkedHashMap;
import java.util.Map;

/** A decoded value of a union whose JSON alone would not select its branch again. */
public record NamedBranch(String name, Object value, boolean isRecord) {
    /** No field of a record can have this name. */
    public static final String TYPE = "@type";

    public static final String VALUE = "value";

    /** The name, followed by the fields of a record or by any other value. */
    @JsonValue
    public Map<Object, Object> asObject() {
        Map<Object, Object> object = new LinkedHashMap<>();
        object.put(TYPE, name);
        object.putAll(isRecord ? (Map<?, ?>) value : Map.of(VALUE, value));
        return object;
    }
}
