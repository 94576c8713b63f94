package io.millrace.connect.converter.value;

import org.apache.kafka.connect.errors.DataException;

/** The parts of a record that the user has allowed a converter to leave out. Any other loss fails the record. */
public record AllowedLosses(boolean fields, boolean digits, boolean messageType) {
    public static final String FIELDS_KEY = "allow.dropped.fields";
    public static final String DIGITS_KEY = "allow.rounding";
    public static final String MESSAGE_TYPE_KEY = "allow.ambiguous.messages";

    /** @param field a noun phrase */
    public static DataException droppedField(String field) {
        return new DataException(
                "its schema does not declare " + field + ". Add it to the producer's schema. To deliver records"
                        + " without such fields, set the converter's " + FIELDS_KEY + "=true");
    }

    public static DataException rounded(Object value, Object result) {
        return new DataException(
                value + " would become " + result + ". To allow that, set the converter's " + DIGITS_KEY + "=true");
    }

    /** @param ambiguity names the messages that a record may be */
    public static DataException ambiguous(String ambiguity) {
        return new DataException(
                ambiguity + ". If the producers register the schema themselves, or use Confluent's Java serializer, the"
                        + " first is right: set the converter's " + MESSAGE_TYPE_KEY + "=true");
    }
}
