package io.millrace.cli;

import io.millrace.system.OsError;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Remembers why output was lost, which a {@code PrintWriter} does not tell. */
final class StandardOutput extends FilterOutputStream {
    private volatile @Nullable IOException failure;

    StandardOutput(OutputStream out) {
        super(out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** Returns null if all output was written, or if the reader of a pipe wanted no more, as {@code head} does. */
    @Nullable
    String problem() {
        IOException last = failure;
        return last == null || OsError.of(last) == OsError.BROKEN_PIPE
                ? null
                : "The output is incomplete: " + last.getMessage() + ". Check the file or device that it goes to.";
    }
}
