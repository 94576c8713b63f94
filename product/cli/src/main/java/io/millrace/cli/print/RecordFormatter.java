package io.millrace.cli.print;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Formats a record as one line. It writes in pieces, because the text of a large record takes several times its size. */
@FunctionalInterface
public interface RecordFormatter {
    /** Writes the line without a newline. */
    void write(ConsumerRecord<byte[], byte[]> consumed, Writer out) throws IOException;

    /** Writes the line of a record that is not committed, with the state of its transaction. */
    default void writeUncommitted(ConsumerRecord<byte[], byte[]> consumed, String state, Writer out)
            throws IOException {
        out.write('[' + state + "] ");
        write(consumed, out);
    }

    /** Writes the line and a newline. */
    default void print(ConsumerRecord<byte[], byte[]> consumed, PrintWriter out) {
        try {
            write(consumed, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        out.print('\n');
    }
}
