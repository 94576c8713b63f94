package io.millrace.protocol;

import io.millrace.protocol.ApiRegistry.VersionRange;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Decodes request frames. Accepts an ApiVersions request of an unsupported version, with an empty body, since it gets a
 * response in version 0 (KIP-511). Ignores bytes after the last field, as Kafka does. Immutable.
 *
 * <p>Subclasses can accept frames that are not Kafka requests.
 */
public class RequestDecoder {
    private static final int KEY_AND_VERSION = 4;

    private final ApiRegistry registry;
    /** Limit for requests other than Produce. Their fields are copied to the heap, and handlers copy them again. */
    private final long copiedBytesMax;

    public RequestDecoder(ApiRegistry registry) {
        this(registry, Runtime.getRuntime().maxMemory());
    }

    RequestDecoder(ApiRegistry registry, long heapBytes) {
        this.registry = registry;
        this.copiedBytesMax = heapBytes / 16;
    }

    /**
     * @param frame a frame without its size field. The request refers to its records rather than copying them
     * @throws InvalidRequestException if the request is invalid. The connection must be closed then
     */
    public ApiRequest decode(ByteBuffer frame) {
        if (frame.remaining() < KEY_AND_VERSION) {
            throw new InvalidRequestException("The request has only " + frame.remaining() + " bytes");
        }
        short key = frame.getShort(frame.position());
        short version = frame.getShort(frame.position() + 2);
        VersionRange range = registry.range(key);
        if (range == null) {
            throw new InvalidRequestException("API key " + key + " is not supported");
        }
        boolean supported = range.contains(version);
        if (!supported && range.key() != ApiKeys.API_VERSIONS) {
            throw new InvalidRequestException("Version " + version + " of " + range.key().name
                    + " is not supported; supported are " + range.oldest() + " to " + range.latest());
        }
        if (range.key() != ApiKeys.PRODUCE && frame.remaining() > copiedBytesMax) {
            throw new InvalidRequestException("The " + range.key().name + " request has " + frame.remaining()
                    + " bytes; allowed are " + copiedBytesMax
                    + ", a sixteenth of the heap. Send smaller requests, or raise the heap"
                    + " with MILLRACE_JAVA_OPTS=-Xmx<size>");
        }
        try {
            var reader = new RequestReader(frame.position(frame.position() + KEY_AND_VERSION), range.key(), version);
            RequestHeader header = reader.header(supported ? version : 0);
            if (range.key() == ApiKeys.PRODUCE) {
                return new ApiRequest(header, reader.produceBody());
            }
            ApiMessage body = range.key().messageType.newRequest();
            if (supported) {
                body.read(new BoundedReadable(frame), version);
            }
            return new ApiRequest(header, body);
        } catch (ApiException invalid) {
            throw invalid;
        } catch (RuntimeException malformed) {
            throw new InvalidRequestException(
                    "Malformed " + range.key().name + " request of version " + version + ": " + malformed.getMessage(),
                    malformed);
        }
    }
}
