package io.millrace.connect.converter;

import io.millrace.formats.schema.SchemaLimits;
import java.io.IOException;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.connect.errors.DataException;

/** Reads one Avro payload. It checks lengths and counts, so that a damaged record cannot exhaust the worker's memory. */
final class AvroValueInput {
    private final BinaryDecoder decoder;
    private final int size;

    /** Nulls and empty records take no bytes, so the size alone is no limit. */
    private long elementsLeft;

    interface Element {
        void read() throws IOException;
    }

    AvroValueInput(byte[] payload) {
        decoder = DecoderFactory.get().binaryDecoder(payload, null);
        size = payload.length;
        elementsLeft = (long) size + SchemaLimits.VALUES_MAX;
    }

    BinaryDecoder decoder() {
        return decoder;
    }

    byte[] readBytes() throws IOException {
        return readFixed(decoder.readLong());
    }

    byte[] readFixed(long length) throws IOException {
        if (length < 0 || length > size) {
            throw new DataException("it declares a length of " + length + ", but the record has " + size + " bytes");
        }
        byte[] bytes = new byte[(int) length];
        decoder.readFixed(bytes);
        return bytes;
    }

    /** Reads the index of a union's branch or an enum's symbol. */
    int readIndex(int count) throws IOException {
        int index = decoder.readInt();
        if (index < 0 || index >= count) {
            throw new DataException("it has the index " + index + ", but the schema has " + count + " choices");
        }
        return index;
    }

    /** Reads the blocks of an array or a map. */
    void readElements(Element element) throws IOException {
        for (long count = decoder.readLong(); count != 0; count = decoder.readLong()) {
            if (count < 0) {
                decoder.readLong(); // the size of the block
            }
            for (long left = count; left != 0; left -= Long.signum(count)) {
                if (--elementsLeft < 0) {
                    throw new DataException("it declares more elements than a record of " + size + " bytes may have");
                }
                element.read();
            }
        }
    }
}
