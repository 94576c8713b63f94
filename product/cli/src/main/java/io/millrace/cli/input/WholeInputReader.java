package io.millrace.cli.input;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads all bytes of the input as one item. */
public final class WholeInputReader implements InputReader {
    private final InputStream in;
    private final int maxBytes;
    private boolean isRead;

    public WholeInputReader(InputStream in, int maxBytes) {
        this.in = in;
        this.maxBytes = maxBytes;
    }

    @Override
    public byte @Nullable [] next() throws IOException {
        if (isRead) {
            return null;
        }
        isRead = true;
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw RecordFormatException.tooLong(maxBytes);
        }
        return bytes;
    }

    @Override
    public InputPlace place() {
        return InputPlace.WHOLE;
    }
}
