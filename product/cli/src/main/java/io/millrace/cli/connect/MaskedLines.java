package io.millrace.cli.connect;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.function.UnaryOperator;

/** Passes each line through a mask before it writes it. A flush keeps an incomplete line back, which could end within a secret. Thread-safe. */
final class MaskedLines extends OutputStream {
    /** A longer line is masked in pieces. */
    private static final int LINE_BYTES_MAX = 1 << 20;

    private final PrintStream target;
    private final UnaryOperator<String> mask;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    MaskedLines(PrintStream target, UnaryOperator<String> mask) {
        this.target = target;
        this.mask = mask;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            line.write(bytes[i]);
            if (bytes[i] == '\n' || line.size() == LINE_BYTES_MAX) {
                writeLine();
            }
        }
    }

    /** A line without a secret keeps its bytes, also if they are no text. */
    private void writeLine() {
        String text = line.toString(target.charset());
        String masked = mask.apply(text);
        target.writeBytes(masked.equals(text) ? line.toByteArray() : masked.getBytes(target.charset()));
        target.flush();
        line.reset();
    }

    /** Writes an incomplete last line, and leaves the target open. */
    @Override
    public synchronized void close() {
        writeLine();
    }
}
