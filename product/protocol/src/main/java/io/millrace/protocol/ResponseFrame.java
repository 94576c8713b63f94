package io.millrace.protocol;

import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;

/**
 * Encodes a response. Computes its size first, so that the caller can allocate the buffer. Passes the records of a
 * fetch to the {@link Writable} as objects, so that they can be sent directly from their file.
 */
public final class ResponseFrame {
    private static final int SIZE_FIELD = 4;

    private final Encoding encoding;

    /** The bytes of one response. Sizes are without the size field. */
    interface Encoding {
        int size();

        int sizeExcludingZeroCopy();

        /** Writes the size field, the header and the body. */
        void writeFrame(Writable target);
    }

    /** @throws InvalidRequestException if the response is too large for a frame */
    public ResponseFrame(RequestHeader request, ApiMessage body) {
        Encoding acknowledgement = AcknowledgementEncoding.of(request, body);
        this.encoding = acknowledgement == null ? new GeneratedEncoding(request, body) : acknowledgement;
    }

    /** Size in bytes, including the size field. */
    public int totalSize() {
        return SIZE_FIELD + encoding.size();
    }

    /** Size in bytes without records and other zero-copy fields. */
    public int sizeExcludingZeroCopy() {
        return SIZE_FIELD + encoding.sizeExcludingZeroCopy();
    }

    /** Writes the frame. To be called once. */
    public void writeTo(Writable target) {
        encoding.writeFrame(target);
    }

    /** Encodes any response with Kafka's generated code. */
    private static final class GeneratedEncoding implements Encoding {
        private final ResponseHeaderData header;
        private final short headerVersion;
        private final ApiMessage body;
        private final short version;
        private final ObjectSerializationCache cache = new ObjectSerializationCache();
        private final MessageSizeAccumulator size = new FrameSize();

        GeneratedEncoding(RequestHeader request, ApiMessage body) {
            this.version = request.responseVersion();
            this.headerVersion = request.key().responseHeaderVersion(version);
            this.header = new ResponseHeaderData().setCorrelationId(request.correlationId());
            this.body = body;
            header.addSize(size, cache, headerVersion);
            body.addSize(size, cache, version);
        }

        @Override
        public int size() {
            return size.totalSize();
        }

        @Override
        public int sizeExcludingZeroCopy() {
            return size.sizeExcludingZeroCopy();
        }

        @Override
        public void writeFrame(Writable target) {
            target.writeInt(size.totalSize());
            header.write(target, cache, headerVersion);
            body.write(target, cache, version);
        }
    }

    /** Rejects responses that are too large for the size field. */
    private static final class FrameSize extends MessageSizeAccumulator {
        @Override
        public void addBytes(int bytes) {
            checkFits(bytes);
            super.addBytes(bytes);
        }

        @Override
        public void addZeroCopyBytes(int bytes) {
            checkFits(bytes);
            super.addZeroCopyBytes(bytes);
        }

        private void checkFits(int bytes) {
            if (bytes > Integer.MAX_VALUE - SIZE_FIELD - totalSize()) {
                throw new InvalidRequestException("The response would be larger than " + (Integer.MAX_VALUE >> 20)
                        + " MB. Request less at once.");
            }
        }
    }
}
