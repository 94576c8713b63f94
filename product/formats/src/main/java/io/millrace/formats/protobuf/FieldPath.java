package io.millrace.formats.protobuf;

import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.ValuePath;

/** The place of a value in a record. Limits the nesting of fields. */
record FieldPath(ValuePath path, int depth) {
    static final FieldPath ROOT = new FieldPath(ValuePath.ROOT, 0);

    FieldPath field(String name) throws SchemaMismatchException {
        if (depth >= SchemaLimits.DEPTH_MAX) {
            throw ROOT.mismatch("is nested more than " + SchemaLimits.DEPTH_MAX + " levels deep");
        }
        return new FieldPath(path.then(name), depth + 1);
    }

    FieldPath element(Object indexOrKey) {
        return new FieldPath(path.then("[" + indexOrKey + "]"), depth);
    }

    /** @param predicate continues a sentence whose subject is the field */
    SchemaMismatchException mismatch(String predicate) {
        return new SchemaMismatchException(sentence(predicate), path.firstStep(), null);
    }

    String sentence(String predicate) {
        return path.subject() + " " + predicate;
    }
}
