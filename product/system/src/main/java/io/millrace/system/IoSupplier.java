package io.millrace.system;

import java.io.IOException;

/** A supplier that does I/O. */
@FunctionalInterface
public interface IoSupplier<T> {
    T get() throws IOException;
}
