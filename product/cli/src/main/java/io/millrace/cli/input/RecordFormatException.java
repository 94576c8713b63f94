package io.millrace.cli.input;

import io.millrace.formats.schema.JsonProblems;
import java.io.Serial;

/** An input line that is not a valid record. The message continues a sentence about the line: "it is longer than 100 bytes". */
public final class RecordFormatException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public RecordFormatException(String message) {
        super(message);
    }

    public static RecordFormatException invalidJson(Exception failure) {
        return new RecordFormatException("it is not valid JSON: " + JsonProblems.describe(failure));
    }

    static RecordFormatException tooLong(int maxBytes) {
        return new RecordFormatException("it is longer than " + maxBytes + " bytes, the limit for a record");
    }
}
