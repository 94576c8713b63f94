package io.millrace.cli.input;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads the elements of a JSON array if the input starts with one, and lines of JSON otherwise. Skips blank lines and comments. */
public final class LinesOrArrayReader implements InputReader {
    private static final int LEADING_SPACE_BYTES_MAX = 4096;

    private final InputStream in;
    private final int maxItemBytes;
    private @Nullable InputReader chosen;

    public LinesOrArrayReader(InputStream in, int maxItemBytes) {
        this.in = new BufferedInputStream(in);
        this.maxItemBytes = maxItemBytes;
    }

    @Override
    public byte @Nullable [] next() throws IOException {
        if (chosen == null) {
            in.mark(LEADING_SPACE_BYTES_MAX);
            int first = in.read();
            if (first < 0) {
                return null; // a terminal would need a second Ctrl-D
            }
            boolean isComment = false;
            for (int count = 1; count < LEADING_SPACE_BYTES_MAX && first >= 0; count++) {
                isComment = first == '/' || (isComment && first != '\n' && first != '\r');
                if (!isComment && !Character.isWhitespace(first)) {
                    break;
                }
                first = in.read();
            }

            in.reset();
            chosen =
                    first == '[' ? new JsonArrayReader(in, maxItemBytes, true) : new LineReader(in, maxItemBytes, true);
        }
        byte[] item = chosen.next();
        while (item != null && isBlankOrComment(item)) {
            item = chosen.next();
        }
        return item;
    }

    private static boolean isBlankOrComment(byte[] line) {
        int start = 0;
        while (start < line.length && Character.isWhitespace(line[start])) {
            start++;
        }
        return start == line.length || (start + 1 < line.length && line[start] == '/' && line[start + 1] == '/');
    }

    @Override
    public InputPlace place() {
        return chosen == null ? InputPlace.ofLine(1) : chosen.place();
    }
}
