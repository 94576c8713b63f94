package io.millrace.remote.log;

import io.millrace.remote.store.ObjectStore;
import io.millrace.system.Crc32c;
import io.millrace.system.IoConsumer;
import io.millrace.system.IoFunction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A kind of small object with a checksum, which is read as a whole. Big-endian.
 *
 * <pre>
 *  0  4  magic
 *  4  2  version
 *  6  4  CRC-32C of the contents
 * 10     contents
 * </pre>
 */
public record ObjectFormat(int magic, short version) {
    private static final int VERSION = 4;
    private static final int CRC = 6;
    private static final int CONTENTS = 10;

    /** Bounds the memory for an object that has been replaced by something else. */
    private static final int MAX_BYTES = 256 << 20;

    public void write(ObjectStore store, String key, IoConsumer<DataOutputStream> contents) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(new byte[CONTENTS]);
        contents.accept(new DataOutputStream(bytes));
        byte[] object = bytes.toByteArray();
        if (object.length > MAX_BYTES) {
            throw new IOException("The object " + key + " has " + object.length + " bytes. The limit is " + MAX_BYTES);
        }
        ByteBuffer.wrap(object).putInt(magic).putShort(version).putInt(crc(object));
        store.put(key, object);
    }

    /** @throws DamagedObjectException if the object is damaged or of another kind */
    public <T> T read(ObjectStore store, String key, IoFunction<DataInputStream, T> contents) throws IOException {
        return readSince(version, store, key, _ -> contents);
    }

    /** As {@link #read}, also for older versions, each with its decoder. */
    public <T> T readSince(
            short oldest, ObjectStore store, String key, IntFunction<IoFunction<DataInputStream, T>> byVersion)
            throws IOException {
        byte[] object;
        try (InputStream in = store.get(key, 0, MAX_BYTES)) {
            object = in.readAllBytes();
        }
        ByteBuffer header = ByteBuffer.wrap(object);
        if (object.length < CONTENTS || header.getInt(0) != magic) {
            throw new DamagedObjectException(key, "its first bytes are wrong");
        }
        if (header.getShort(VERSION) < oldest || header.getShort(VERSION) > version) {
            throw new DamagedObjectException(
                    key, "its format version is " + header.getShort(VERSION) + " instead of " + version);
        }
        if (header.getInt(CRC) != crc(object)) {
            throw new DamagedObjectException(key, "its checksum does not match");
        }
        try {
            return byVersion
                    .apply(header.getShort(VERSION))
                    .apply(new DataInputStream(new ByteArrayInputStream(object, CONTENTS, object.length - CONTENTS)));
        } catch (EOFException e) {
            throw new DamagedObjectException(key, "it ends within a field");
        }
    }

    /** Reads a count of four bytes, and that many elements. */
    public static <T> List<T> list(DataInputStream in, IoFunction<DataInputStream, T> element) throws IOException {
        List<T> elements = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            elements.add(element.apply(in));
        }
        return List.copyOf(elements);
    }

    private static int crc(byte[] object) {
        return Crc32c.of(ByteBuffer.wrap(object).position(CONTENTS));
    }
}
