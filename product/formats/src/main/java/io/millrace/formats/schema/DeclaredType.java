package io.millrace.formats.schema;

import java.util.Map;

/** The type that a schema declares for a decoded value, as far as the value's JSON does not show it. */
public interface DeclaredType {
    DeclaredType NONE = () -> Kind.OTHER;

    enum Kind {
        /** A binary floating-point number. */
        DOUBLE,
        DECIMAL,
        DATE,
        TIME,
        /** A date and time without a zone. */
        LOCAL_TIMESTAMP,
        TIMESTAMP,
        /** An object whose names are data. */
        MAP,
        OTHER
    }

    Kind kind();

    /** The type of a field of a record, or of a value of a map. */
    default DeclaredType field(String name) {
        return NONE;
    }

    /** Returns true if a record of this type can have the field. A map can have any. */
    default boolean declares(String name) {
        return false;
    }

    /** Returns the decoded values that a reader with this type gives to the fields that an older version of the record lacks. None is null. */
    default Map<String, Object> defaultsFor(DeclaredType older) {
        return Map.of();
    }

    /** The type of the elements of a list. */
    default DeclaredType element() {
        return NONE;
    }
}
