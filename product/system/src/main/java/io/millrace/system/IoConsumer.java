package io.millrace.system;

import java.io.IOException;

/** A consumer that does I/O. */
@FunctionalInterface
public interface IoConsumer<T> {
    void accept(T argument) throws IOException;
}
