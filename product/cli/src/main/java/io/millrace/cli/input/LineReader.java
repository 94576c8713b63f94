package io.millrace.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Splits a stream of bytes into lines that end with LF or CRLF. A line that is longer than the limit is an error. */
public final class LineReader implements InputReader {
    private final InputStream in;
    private final int maxLineBytes;
    private final byte[] buffer = new byte[1 << 16];
    /** The part of {@link #buffer} that is not consumed yet. */
    private int from;

    private int to;
    private long lineNumber;
    private boolean endsWithCarriageReturn;
    private final boolean splitsAtCarriageReturn;
    private boolean followsCarriageReturn;

    public LineReader(InputStream in, int maxLineBytes) {
        this(in, maxLineBytes, false);
    }

    /** @param splitsAtCarriageReturn whether a CR alone ends a line, too */
    LineReader(InputStream in, int maxLineBytes, boolean splitsAtCarriageReturn) {
        this.splitsAtCarriageReturn = splitsAtCarriageReturn;
        this.in = in;
        this.maxLineBytes = maxLineBytes;
    }

    @Override
    public InputPlace place() {
        return InputPlace.ofLine(lineNumber);
    }

    /** Returns the next line without its line ending, or null at the end of the stream. The last line may lack a newline. */
    @Override
    public byte @Nullable [] next() throws IOException {
        int end = indexOfNewline();
        if (end == to || end - from > maxLineBytes || splitsAtCarriageReturn) {
            return nextInPieces();
        }
        byte[] line = Arrays.copyOfRange(buffer, from, end > from && buffer[end - 1] == '\r' ? end - 1 : end);
        from = end + 1;
        lineNumber++;
        return line;
    }

    private byte @Nullable [] nextInPieces() throws IOException {
        // A growing array would take up to three times the size of a long line.
        List<byte[]> pieces = new ArrayList<>();
        int size = 0;
        boolean hasNewline = false;
        while (!hasNewline && (from < to || fill())) {
            if (followsCarriageReturn && buffer[from] == '\n') {
                from++;
            }
            int end = indexOfNewline();
            size += end - from;
            if (size > maxLineBytes) {
                lineNumber++;
                throw RecordFormatException.tooLong(maxLineBytes);
            }
            if (end > from) {
                pieces.add(Arrays.copyOfRange(buffer, from, end));
            }
            hasNewline = end < to;
            followsCarriageReturn = hasNewline && buffer[end] == '\r';
            from = Math.min(end + 1, to);
        }
        if (!hasNewline && size == 0) {
            return null;
        }
        lineNumber++;
        boolean isLastCarriageReturn = size > 0 && pieces.getLast()[pieces.getLast().length - 1] == '\r';
        endsWithCarriageReturn = !hasNewline && isLastCarriageReturn;
        return join(pieces, hasNewline && isLastCarriageReturn ? size - 1 : size);
    }

    @Override
    public Optional<String> note() {
        return endsWithCarriageReturn
                ? Optional.of(
                        "A CR alone does not end a line of text. If it should, convert the input with: tr '\\r' '\\n'")
                : Optional.empty();
    }

    private static byte[] join(List<byte[]> pieces, int size) {
        ByteBuffer line = ByteBuffer.allocate(size);
        pieces.forEach(piece -> line.put(piece, 0, Math.min(piece.length, line.remaining())));
        return line.array();
    }

    private int indexOfNewline() {
        byte otherEnding = (byte) (splitsAtCarriageReturn ? '\r' : '\n');
        for (int index = from; index < to; index++) {
            byte next = buffer[index];
            if (next <= '\r' && (next == '\n' || next == otherEnding)) {
                return index;
            }
        }
        return to;
    }

    private boolean fill() throws IOException {
        from = 0;
        to = Math.max(0, in.read(buffer));
        return to > 0;
    }
}
