package io.millrace.simulation.cluster;

import io.millrace.protocol.ResponseFrame;
import io.millrace.storage.LogSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.BaseRecords;

/** Encodes and decodes requests and responses as on the wire, without the size field. Simulated hosts exchange nothing else. */
final class Frames {
    private static final int SIZE_FIELD_BYTES = 4;

    private Frames() {}

    static ByteBuffer encodeRequest(ApiKeys key, short version, String clientId, ApiMessage body) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(key.id)
                .setRequestApiVersion(version)
                .setClientId(clientId);
        short headerVersion = key.requestHeaderVersion(version);
        int size = header.size(cache, headerVersion) + body.size(cache, version);
        ByteBufferAccessor out = new ByteBufferAccessor(ByteBuffer.allocate(size));
        header.write(out, cache, headerVersion);
        body.write(out, cache, version);
        return out.buffer().flip();
    }

    static ByteBuffer encodeResponse(ResponseFrame frame) {
        RecordsAccessor out = new RecordsAccessor(ByteBuffer.allocate(frame.totalSize()));
        frame.writeTo(out);
        return out.buffer().flip().position(SIZE_FIELD_BYTES);
    }

    static ApiMessage decodeResponse(ApiKeys key, short version, ByteBuffer frame) {
        ByteBufferAccessor in = new ByteBufferAccessor(frame.slice());
        new ResponseHeaderData(in, key.responseHeaderVersion(version));
        ApiMessage body = key.messageType.newResponse();
        body.read(in, version);
        return body;
    }

    /** Copies slices of logs, which a real broker sends with sendfile, and releases them. */
    private static final class RecordsAccessor extends ByteBufferAccessor {
        RecordsAccessor(ByteBuffer buffer) {
            super(buffer);
        }

        @Override
        public void writeRecords(BaseRecords records) {
            if (!(records instanceof LogSlice slice)) {
                super.writeRecords(records);
                return;
            }
            try {
                if (!slice.isEmpty() && slice.copyTo(buffer(), 0) < slice.sizeInBytes()) {
                    throw new IOException("the segment file is shorter than the slice");
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                slice.release();
            }
        }
    }
}
