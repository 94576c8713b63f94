package io.millrace.cli.record;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Splits a stream of bytes into lines that end with LF or CRLF. A line that is longer than the limit is an error. */
public final class LineReader {
    private final InputStream in;
    private final int maxLineBytes;
    private final byte[] buffer = new byte[1 << 16];
    /** The part of {@link #buffer} that is not consumed yet. */
    private int from;

    private int to;
    private long lineNumber;

    public LineReader(InputStream in, int maxLineBytes) {
        this.in = in;
        this.maxLineBytes = maxLineBytes;
    }

    /** The number of the last line from {@link #next}, counted from 1. */
    public long lineNumber() {
        return lineNumber;
    }

    /** Returns the next line without its line ending, or null at the end of the stream. The last line may lack a newline. */
    public byte @Nullable [] next() throws IOException {
        var line = new ByteArrayOutputStream(256);
        boolean hasBytes = false;
        while (from < to || fill()) {
            hasBytes = true;
            int end = indexOfNewline();
            append(line, end);
            if (end < to) {
                from = end + 1;
                lineNumber++;
                return withoutCarriageReturn(line.toByteArray());
            }
            from = to;
        }
        if (!hasBytes) {
            return null;
        }
        lineNumber++;
        return line.toByteArray();
    }

    private static byte[] withoutCarriageReturn(byte[] line) {
        return line.length > 0 && line[line.length - 1] == '\r' ? Arrays.copyOf(line, line.length - 1) : line;
    }

    private void append(ByteArrayOutputStream line, int end) {
        if (line.size() + (end - from) > maxLineBytes) {
            throw new RecordFormatException("it is longer than " + maxLineBytes + " bytes, the limit for a record");
        }
        line.write(buffer, from, end - from);
    }

    private int indexOfNewline() {
        int index = from;
        while (index < to && buffer[index] != '\n') {
            index++;
        }
        return index;
    }

    private boolean fill() throws IOException {
        from = 0;
        to = Math.max(0, in.read(buffer));
        return to > 0;
    }
}
