package io.millrace.connect.converter;

import org.apache.kafka.connect.errors.DataException;

/** The parts of a record that the user has allowed a converter to leave out. Any other loss fails the record. */
record AllowedLosses(boolean fields, boolean digits) {
    static final String FIELDS_KEY = "allow.dropped.fields";
    static final String DIGITS_KEY = "allow.rounding";

    /** @param field a noun phrase */
    static DataException droppedField(String field) {
        return new DataException(
                "its schema does not declare " + field + ". Add it to the producer's schema. To deliver records"
                        + " without such fields, set the converter's " + FIELDS_KEY + "=true");
    }

    static DataException rounded(Object value, Object result) {
        return new DataException(
                value + " would become " + result + ". To allow that, set the converter's " + DIGITS_KEY + "=true");
    }
}
