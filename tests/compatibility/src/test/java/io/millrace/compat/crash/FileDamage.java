package io.millrace.compat.crash;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

/** The ways in which a disk or an operator damages one file. */
enum FileDamage {
    MISSING,
    EMPTY,
    CUT,
    WRONG_BIT,
    ZEROED_SECTOR,
    OLDER_VERSION;

    private static final int SECTOR_BYTES = 512;

    /** Returns whether this damage would change the file. */
    boolean changes(Path file, Path older) {
        try {
            return switch (this) {
                case MISSING -> true;
                case OLDER_VERSION -> Files.exists(older) && Files.mismatch(file, older) >= 0;
                default -> usedBytes(Files.readAllBytes(file)) > 0;
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param older the same file in an older copy. Only {@link #OLDER_VERSION} needs it */
    void apply(Path file, Path older, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int position = random.nextInt(Math.max(1, usedBytes(bytes)));
        switch (this) {
            case MISSING -> Files.delete(file);
            case EMPTY -> Files.write(file, new byte[0]);
            case CUT -> Files.write(file, Arrays.copyOf(bytes, position));
            case WRONG_BIT -> {
                bytes[position] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                Files.write(file, bytes);
            }
            case ZEROED_SECTOR -> {
                int start = position - position % SECTOR_BYTES;
                Arrays.fill(bytes, start, Math.min(bytes.length, start + SECTOR_BYTES), (byte) 0);
                Files.write(file, bytes);
            }
            case OLDER_VERSION -> Files.write(file, Files.readAllBytes(older));
        }
    }

    /** Leaves out the zeros of preallocated space. */
    private static int usedBytes(byte[] bytes) {
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }
}
