package io.millrace.system;

import java.io.IOException;

/** A function that does I/O. */
@FunctionalInterface
public interface IoFunction<T, R> {
    R apply(T argument) throws IOException;
}
