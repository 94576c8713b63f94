package io.millrace.cli.input;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Removes the Markdown code fence around text that was copied with it. Its lines become empty, so line numbers stay. */
public final class CodeFenceInput extends InputStream {
    private static final int FENCE_LENGTH = 3;

    private final InputStream in;
    private boolean hasStarted;
    private boolean isFenced;
    private boolean startsLine = true;
    /** A quoted cell of CSV may have fences of its own. */
    private boolean isQuoted;

    private final boolean isCsv;

    public CodeFenceInput(InputStream in, boolean isCsv) {
        this.in = new BufferedInputStream(in);
        this.isCsv = isCsv;
    }

    @Override
    public int read() throws IOException {
        int next = in.read();
        if (next == '`' && startsLine && !isQuoted && (isFenced || !hasStarted) && continuesFence()) {
            isFenced = !isFenced;
            while (next >= 0 && next != '\n' && next != '\r') {
                next = in.read();
            }
        }
        hasStarted = true;
        startsLine = next == '\n' || next == '\r';
        isQuoted ^= isCsv && next == '"';
        return next;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0 || (hasStarted && !isFenced)) {
            return in.read(bytes, offset, length);
        }
        int next = read();
        if (next < 0) {
            return -1;
        }
        bytes[offset] = (byte) next;
        return 1;
    }

    private boolean continuesFence() throws IOException {
        in.mark(FENCE_LENGTH);
        byte[] rest = in.readNBytes(FENCE_LENGTH - 1);
        in.reset();
        return Arrays.equals(rest, new byte[] {'`', '`'});
    }
}
