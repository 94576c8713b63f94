package io.millrace.protocol.records;

import io.millrace.protocol.RecordBatchFormat;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Compresses the records of a new batch into a stream, and completes its header afterwards. Holds none of the records. */
public final class BatchEncoder {
    private BatchEncoder() {}

    /** Writes uncompressed records, usually with {@link RecordStream#copyTo}. */
    public interface Records {
        void writeTo(DataOutputStream out) throws IOException;
    }

    /**
     * @param header at index 0. Gets its length and checksum; all other fields must be final
     * @param target receives the bytes that follow the header. It is not closed
     */
    public static void encode(ByteBuffer header, Compression compression, Records records, OutputStream target)
            throws IOException {
        Output output = new Output(target);
        output.crc.update(header.slice(
                RecordBatchFormat.ATTRIBUTES, RecordBatchFormat.HEADER_SIZE - RecordBatchFormat.ATTRIBUTES));
        try (var out = new DataOutputStream(compression.wrapForOutput(output, RecordBatchFormat.MAGIC_V2))) {
            records.writeTo(out);
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
        header.putInt(RecordBatchFormat.LENGTH, output.size - RecordBatchFormat.LOG_OVERHEAD);
        header.putInt(RecordBatchFormat.CRC, (int) output.crc.getValue());
    }

    /** Kafka's compressors accept only this type of stream. Its own buffer stays empty. */
    private static final class Output extends ByteBufferOutputStream {
        private final OutputStream target;
        private final CRC32C crc = new CRC32C();
        private final byte[] single = new byte[1];
        private int size = RecordBatchFormat.HEADER_SIZE;

        Output(OutputStream target) {
            super(0);
            this.target = target;
        }

        @Override
        public void write(int value) {
            single[0] = (byte) value;
            write(single, 0, 1);
        }

        @Override
        public void write(ByteBuffer bytes) {
            write(Utils.toArray(bytes), 0, bytes.remaining());
            bytes.position(bytes.limit());
        }

        @Override
        public void write(byte[] bytes, int at, int length) {
            crc.update(bytes, at, length);
            size = Math.addExact(size, length);
            try {
                target.write(bytes, at, length);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
