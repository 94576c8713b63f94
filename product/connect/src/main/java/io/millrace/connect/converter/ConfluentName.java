package io.millrace.connect.converter;

/**
 * Marks a class that has the name of one of Confluent's converters. A sink gets the types that it gets from Confluent's converter. Data for
 * which the included converter has another mapping is refused.
 */
public interface ConfluentName {}
