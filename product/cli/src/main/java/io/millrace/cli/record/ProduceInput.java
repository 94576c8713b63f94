package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Terminal;
import io.millrace.system.Amounts;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/** The file or stdin that {@code produce} reads. Counts the bytes, to show progress. */
final class ProduceInput extends InputStream {
    private static final Path STDIN = Path.of("/dev/stdin");

    /** The JVM needs some milliseconds to tell the command of a signal. */
    private static final long SIGNAL_DELAY_MS = 100;

    private final InputStream in;
    /** 0 if it is unknown, as for a pipe. */
    private final long sizeBytes;

    private final boolean isFile;
    private final long startNanos = System.nanoTime();
    private final boolean isPipe;
    private long readBytes;
    private boolean isWithinLine;

    ProduceInput(InputStream in, long sizeBytes, boolean isFile, boolean isPipe) {
        this.isPipe = isPipe;
        this.in = in;
        this.sizeBytes = sizeBytes;
        this.isFile = isFile;
    }

    /** @param file null or "-" for stdin */
    static ProduceInput open(@Nullable Path file) {
        if (file == null || isStdin(file)) {
            return new ProduceInput(System.in, 0, false, !Files.isRegularFile(STDIN) && !Terminal.isStdinTerminal());
        }
        try {
            return new ProduceInput(
                    new FileInputStream(file.toFile()), file.toFile().length(), true, !Files.isRegularFile(file));
        } catch (FileNotFoundException e) {
            throw new CliException(
                    Files.exists(file) ? ExitCode.USAGE : ExitCode.NOT_FOUND,
                    "--file: cannot read " + e.getMessage() + ". Name a file with the records.",
                    e);
        }
    }

    /**
     * Returns a way to read the same bytes as {@link #open} does, unless they come from a pipe or a terminal. Call it before stdin is read.
     *
     * @param file null or "-" for stdin
     */
    static Optional<Supplier<ProduceInput>> repeated(@Nullable Path file) throws IOException {
        if (file != null && !isStdin(file)) {
            return Files.isRegularFile(file) ? Optional.of(() -> open(file)) : Optional.empty();
        }
        return Files.isRegularFile(STDIN)
                ? Optional.of(repeated(new FileInputStream(FileDescriptor.in).getChannel()))
                : Optional.empty();
    }

    /**
     * Reads from the present position of the channel, and leaves that position to its other reader. Opening /dev/stdin again would start at
     * the first byte on Linux, and share the position on macOS.
     */
    static Supplier<ProduceInput> repeated(FileChannel channel) throws IOException {
        long start = channel.position();
        return () -> new ProduceInput(new ChannelStream(channel, start), 0, false, false);
    }

    private static boolean isStdin(Path file) {
        return file.toString().equals("-");
    }

    private static final class ChannelStream extends InputStream {
        private final FileChannel channel;
        private long position;

        ChannelStream(FileChannel channel, long position) {
            this.channel = channel;
            this.position = position;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = channel.read(ByteBuffer.wrap(bytes, offset, length), position);
            position += Math.max(0, count);
            return count;
        }

        /** The reader of gzip asks this to find out whether another member follows. */
        @Override
        public int available() throws IOException {
            return Math.clamp(channel.size() - position, 0, Integer.MAX_VALUE);
        }
    }

    boolean isFile() {
        return isFile;
    }

    boolean isPipe() {
        return isPipe;
    }

    /** 0 if it is unknown. */
    long sizeBytes() {
        return sizeBytes;
    }

    String progress() {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        String rate = Amounts.byteRate(readBytes / seconds);
        if (readBytes == 0 || readBytes > sizeBytes) {
            return rate;
        }
        return rate + ", " + 100 * readBytes / sizeBytes + " % of " + Amounts.bytes((double) sizeBytes) + ", "
                + Amounts.duration(Math.round(1_000 * seconds * (sizeBytes - readBytes) / readBytes)) + " left";
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length);
        if (count > 0) {
            readBytes += count;
            isWithinLine = bytes[offset + count - 1] != '\n';
        } else if (count < 0 && isPipe && isWithinLine) {
            // Ctrl-C may have stopped the pipe's writer. The command has to learn of that before it sends the rest as a
            // record.
            isWithinLine = false;
            Time.SYSTEM.sleep(SIGNAL_DELAY_MS);
        }
        return count;
    }

    @Override
    public int available() throws IOException {
        return in.available();
    }

    @Override
    public void close() throws IOException {
        if (isFile) {
            in.close();
        }
    }
}
