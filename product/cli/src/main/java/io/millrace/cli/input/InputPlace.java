package io.millrace.cli.input;

/**
 * The place of a record in the input. Both numbers count from 1.
 *
 * @param element its position in a JSON array, which may be a single line; 0 in other input
 */
public record InputPlace(long line, long element) {
    /** The place of a record that is all of the input. */
    static final InputPlace WHOLE = new InputPlace(0, 0);

    public static InputPlace ofLine(long line) {
        return new InputPlace(Math.max(1, line), 0);
    }

    /** The start of a sentence about the record. */
    public String subject() {
        if (equals(WHOLE)) {
            return "The input";
        }
        return element == 0 ? "Line " + line : "Element " + element + " in line " + line;
    }
}
