package io.millrace.queues.share;

import io.millrace.protocol.records.RecordStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * Turns a key of any size into a short text, which identifies it for key order and names it in reports. A long or binary key ends with
 * its checksum. Two keys with the same text only wait for each other.
 */
final class KeyText extends OutputStream {
    private static final int TEXT_BYTES_MAX = 48;
    private static final int BINARY_BYTES_MAX = 16;
    private static final char REPLACEMENT_CHARACTER = 0xfffd;

    private final byte[] start = new byte[TEXT_BYTES_MAX];
    private final CRC32C checksum = new CRC32C();
    private int size;

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int at, int length) {
        if (size < start.length) {
            System.arraycopy(bytes, at, start, size, Math.min(length, start.length - size));
        }
        checksum.update(bytes, at, length);
        size += length;
    }

    /** Reads the key of the present record. */
    String of(RecordStream record) throws IOException {
        size = 0;
        checksum.reset();
        record.copyKeyTo(this);
        int shown = Math.min(size, TEXT_BYTES_MAX);
        String text = new String(start, 0, shown, StandardCharsets.UTF_8);
        if (shown < size && text.charAt(text.length() - 1) == REPLACEMENT_CHARACTER) {
            text = text.substring(0, text.length() - 1); // the limit has split a character
        }
        if (!isPrintable(text)) {
            shown = Math.min(size, BINARY_BYTES_MAX);
            text = "0x" + HexFormat.of().formatHex(start, 0, shown);
        }
        return shown == size ? text : text + "..." + Long.toHexString(checksum.getValue());
    }

    private static boolean isPrintable(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i)) || text.charAt(i) == REPLACEMENT_CHARACTER) {
                return false;
            }
        }
        return true;
    }
}
