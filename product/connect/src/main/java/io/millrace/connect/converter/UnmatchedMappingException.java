package io.millrace.connect.converter;

import org.apache.kafka.connect.errors.DataException;

/** Refuses data that the included converter would map in another way than Confluent's. Only a {@link ConfluentName} throws it. */
final class UnmatchedMappingException extends DataException {
    private static final long serialVersionUID = 1;

    /** @param data a noun phrase */
    UnmatchedMappingException(String data) {
        super("the included converter cannot map " + data + " as Confluent's converter does");
    }
}
