package io.millrace.formats.schema;

/** The type that a schema declares for a decoded value, as far as the value's JSON does not show it. */
public interface DeclaredType {
    DeclaredType NONE = () -> Kind.OTHER;

    enum Kind {
        /** A binary floating-point number. */
        DOUBLE,
        DECIMAL,
        /** A number of JSON Schema, which can be either of them. */
        NUMBER,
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

    /** The type of the elements of a list. */
    default DeclaredType element() {
        return NONE;
    }
}
