package io.millrace.cli.input;

import io.millrace.system.BulkInputStream;
import io.millrace.system.StrictGzipInput;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses gzip and zstd, and refuses other binary input, which would be cut at arbitrary newline bytes. The first bytes decide, not the
 * name of a file. Waits for no more bytes than a signature needs, because the input may be a terminal.
 */
public final class UnpackedInput extends BulkInputStream {
    private static final int HEAD_BYTES = 8 << 10;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final String RAW_ADVICE = ". To send it unchanged as one record, use --format raw";

    /** Control characters other than white space and the escape of colours. */
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x07\\x0e-\\x1a\\x1c-\\x1f]");

    private final InputStream in;
    private final Scrutiny scrutiny;
    private @Nullable InputStream unpacked;

    /** The input that has to look like text, beyond having no {@link FileSignature}. */
    public enum Scrutiny {
        NONE,
        IF_COMPRESSED,
        ALL
    }

    public UnpackedInput(InputStream in, Scrutiny scrutiny) {
        this.in = in;
        this.scrutiny = scrutiny;
    }

    /** @throws UnreadableInputException if the input is binary, or cannot be decompressed */
    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (unpacked == null) {
            unpacked = open();
        }
        return unpacked.read(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
        (unpacked == null ? in : unpacked).close();
    }

    private InputStream open() throws IOException {
        Head head = Head.of(in);
        FileSignature signature = FileSignature.of(head.text()).orElse(null);
        boolean isCompressed = signature == FileSignature.GZIP || signature == FileSignature.ZSTD;
        if (isCompressed) {
            head = Head.of(new Decompressed(head.all(), signature == FileSignature.GZIP));
            signature = FileSignature.of(head.text()).orElse(null);
        }
        if (signature != null) {
            throw new UnreadableInputException("it is " + signature.description + RAW_ADVICE);
        }
        if ((scrutiny == Scrutiny.ALL || (scrutiny == Scrutiny.IF_COMPRESSED && isCompressed))
                && isBinary(head.text())) {
            throw new UnreadableInputException("it is binary, or UTF-16 without a byte-order mark" + RAW_ADVICE
                    + ". To split it at each newline byte, use --format text");
        }
        return head.all();
    }

    /** Text has no NUL. It can have other control characters, or a legacy encoding, but rarely both. */
    private static boolean isBinary(String head) {
        if (head.startsWith("\u00FF\u00FE") || head.startsWith("\u00FE\u00FF")) {
            return head.startsWith("\0\0", 2); // the byte-order mark of UTF-32 starts as that of UTF-16
        }
        ByteBuffer bytes = ByteBuffer.wrap(head.getBytes(StandardCharsets.ISO_8859_1));
        return head.indexOf('\0') >= 0
                || (CONTROL.matcher(head).find()
                        && StandardCharsets.UTF_8
                                .newDecoder()
                                .decode(bytes, CharBuffer.allocate(head.length()), false)
                                .isError());
    }

    /**
     * The start of a stream.
     *
     * @param text has one character for each byte
     * @param all the stream from its first byte on
     */
    private record Head(String text, InputStream all) {
        static Head of(InputStream in) throws IOException {
            byte[] bytes = new byte[HEAD_BYTES];
            int size = 0;
            String text = "";
            while (FileSignature.isUndecided(text)) {
                int count = in.read(bytes, size, bytes.length - size);
                if (count < 0) {
                    return new Head(text, new ByteArrayInputStream(bytes, 0, size));
                }
                size += count;
                text = new String(bytes, 0, size, StandardCharsets.ISO_8859_1);
            }
            return new Head(text, new SequenceInputStream(new ByteArrayInputStream(bytes, 0, size), in));
        }
    }

    /** Names the compression in its failures. */
    private static final class Decompressed extends BulkInputStream {
        private final InputStream packed;
        private final boolean isGzip;
        private @Nullable InputStream plain;

        Decompressed(InputStream packed, boolean isGzip) {
            this.packed = packed;
            this.isGzip = isGzip;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                if (plain == null) {
                    plain = isGzip
                            ? new StrictGzipInput(packed, BUFFER_BYTES)
                            : new StrictZstdInput(packed, BUFFER_BYTES);
                }
                return plain.read(bytes, offset, length);
            } catch (IOException e) {
                String program = isGzip ? "gzip" : "zstd";
                String reason = e instanceof EOFException ? "it ends too early" : e.getMessage();
                throw new UnreadableInputException(
                        "it cannot be decompressed (" + reason + "). Check it with " + program + " -t", e);
            }
        }

        @Override
        public void close() throws IOException {
            (plain == null ? packed : plain).close();
        }
    }
}
