package io.millrace.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.ValuePath;
import java.util.ArrayDeque;

/** A value does not fit its type. Collects the path while the stack unwinds, so that a valid record needs none. */
final class AvroMismatch extends Exception {
    private static final long serialVersionUID = 1;

    private final ArrayDeque<String> steps = new ArrayDeque<>();
    private boolean isAmbiguous;

    AvroMismatch(String reason) {
        super(reason, null, false, false);
    }

    static AvroMismatch expected(String expectation, JsonNode found) {
        String value =
                found.isContainerNode() ? (found.isArray() ? "an array" : "an object") : SchemaJson.excerpt(found);
        return new AvroMismatch("expected " + expectation + ", but found " + value);
    }

    /** The value has several meanings, so no other union branch may take it instead. */
    static AvroMismatch ambiguous(String reason) {
        var mismatch = new AvroMismatch(reason);
        mismatch.isAmbiguous = true;
        return mismatch;
    }

    boolean isAmbiguous() {
        return isAmbiguous;
    }

    static AvroMismatch tooDeep() {
        return new AvroMismatch("values are nested more than " + SchemaLimits.DEPTH_MAX + " levels deep");
    }

    AvroMismatch within(String step) {
        steps.push(step);
        return this;
    }

    int depth() {
        return steps.size();
    }

    /** @param advice further sentences, or nothing */
    SchemaMismatchException ofRecord(String advice) {
        return new SchemaMismatchException(describe() + advice, steps.peek(), this);
    }

    String describe() {
        ValuePath path = ValuePath.ROOT;
        for (String step : steps) {
            path = path.then(step);
        }
        return path.subject() + ": " + getMessage();
    }
}
