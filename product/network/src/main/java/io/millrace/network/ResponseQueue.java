package io.millrace.network;

import io.millrace.broker.api.ConnectionClosedException;
import io.millrace.broker.quota.ThrottleTimeField;
import io.millrace.network.frame.ResponseMemory;
import io.millrace.network.frame.ResponsePieceWriter;
import io.millrace.network.frame.ResponseWriter;
import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.RequestHeader;
import io.millrace.protocol.ResponseFrame;
import io.netty.channel.Channel;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of one connection that are being handled. Their responses are sent in the order of the requests. A large
 * response is written by a thread of its own, and those behind it wait. Owned by the channel's event loop.
 */
final class ResponseQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseQueue.class);

    private final Listener listener;
    private final Channel channel;
    private final InetAddress clientAddress;
    private final ConnectionThrottle throttle;
    private final Runnable onLargeResponseSent;
    private final ResponseWriter writer;
    private final ArrayDeque<InFlightRequest> inFlight = new ArrayDeque<>();
    /** Sends a large response, if there is one. */
    private @Nullable ResponsePieceWriter largeResponse;

    /** @param onLargeResponseSent called on the event loop */
    ResponseQueue(
            Listener listener,
            Channel channel,
            InetAddress clientAddress,
            ConnectionThrottle throttle,
            Runnable onLargeResponseSent) {
        this.listener = listener;
        this.channel = channel;
        this.clientAddress = clientAddress;
        this.throttle = throttle;
        this.onLargeResponseSent = onLargeResponseSent;
        this.writer = new ResponseWriter(channel, listener.traffic());
    }

    void add(InFlightRequest request) {
        inFlight.add(request);
    }

    /** Number of requests whose responses have not been sent. */
    int size() {
        return inFlight.size() + (largeResponse == null ? 0 : 1);
    }

    boolean isEmpty() {
        return size() == 0;
    }

    /** Whether a response that may be large is being prepared or sent. The next such request has to wait for it. */
    boolean hasLarge() {
        return isSendingLarge() || inFlight.stream().anyMatch(InFlightRequest::hasReservation);
    }

    /** Whether a handler has yet to complete. */
    boolean hasUnfinished() {
        return !inFlight.stream().allMatch(InFlightRequest::isCompleted);
    }

    boolean isSendingLarge() {
        return largeResponse != null;
    }

    /** Pieces sent of the present large response. */
    int piecesSent() {
        return largeResponse == null ? 0 : largeResponse.piecesSent();
    }

    /** Whether the next response can be sent. */
    boolean isReady() {
        InFlightRequest first = inFlight.peek();
        return first != null && first.isCompleted() && !isSendingLarge();
    }

    /**
     * Writes the responses that are ready, as far as the channel accepts them.
     *
     * @throws ConnectionClosedException if a handler requests that the connection is closed
     */
    void write() {
        while (isReady() && channel.isWritable()) {
            write(inFlight.remove());
        }
        writer.flush();
    }

    private void write(InFlightRequest request) {
        try {
            Throwable failure = request.failure();
            ApiMessage response = failure == null ? request.response() : errorResponse(request, failure);
            if (response != null) {
                write(request, response);
            } else {
                request.served(0, throttle.charge(request, 0));
                request.releaseReservation();
            }
        } catch (RuntimeException notWritten) {
            request.discardResponse();
            throw notWritten;
        }
    }

    private void write(InFlightRequest request, ApiMessage response) {
        ResponseFrame frame = frame(request, response);
        int throttleMs = throttle.charge(request, frame.totalSize());
        request.served(frame.totalSize(), throttleMs);
        if (throttleMs > 0) {
            ThrottleTimeField.set(response, throttleMs); // its size, which the frame knows already, stays the same
        }
        int bytesWithoutRecords = frame.sizeExcludingZeroCopy();
        request.responseMeasured(bytesWithoutRecords);
        if (frame.totalSize() >= ResponsePieceWriter.RESPONSE_BYTES_MIN
                && !(response instanceof FetchResponseData)
                && !(response instanceof ShareFetchResponseData)) {
            writeInPieces(frame, request.largeResponse(bytesWithoutRecords));
        } else {
            writer.write(frame);
            request.releaseReservation();
        }
    }

    /** Encodes a response, or an error if the response is too large for the protocol. */
    private ResponseFrame frame(InFlightRequest request, ApiMessage response) {
        RequestHeader header = request.request().header();
        try {
            return new ResponseFrame(header, response);
        } catch (InvalidRequestException tooLarge) {
            ApiMessage error = errorResponse(request, tooLarge);
            if (error == null) {
                throw tooLarge;
            }
            return new ResponseFrame(header, error);
        }
    }

    private void writeInPieces(ResponseFrame frame, ResponseMemory.Reservation reservation) {
        writer.finish();
        ResponsePieceWriter pieces = new ResponsePieceWriter(channel, listener.traffic());
        largeResponse = pieces;
        listener.responseWriters().execute(() -> {
            try {
                pieces.write(frame);
            } catch (UncheckedIOException closed) {
                LOG.debug("{}: {}", clientAddress, closed.toString());
            } catch (RuntimeException failure) {
                LOG.error("Cannot write a large response to {}", clientAddress, failure);
                var _ = channel.close();
            } finally {
                reservation.release();
                largeResponseSent();
            }
        });
    }

    private void largeResponseSent() {
        try {
            channel.eventLoop().execute(() -> {
                largeResponse = null;
                onLargeResponseSent.run();
            });
        } catch (RejectedExecutionException stopped) {
            LOG.debug("The event loop of {} has stopped", clientAddress);
        }
    }

    /** Null if the protocol has no error response for the request. */
    private @Nullable ApiMessage errorResponse(InFlightRequest request, Throwable failure) {
        Throwable cause = ErrorMapping.cause(failure);
        if (cause instanceof ConnectionClosedException requested) {
            throw requested;
        }
        RequestHeader header = request.request().header();
        if (ErrorMapping.error(cause) == Errors.UNKNOWN_SERVER_ERROR) {
            LOG.error("{} version {} of {} failed", header.key(), header.apiVersion(), clientAddress, cause);
        }
        try {
            return ErrorMapping.response(
                    header.key(), header.responseVersion(), request.request().body(), cause);
        } catch (InvalidRequestException invalid) {
            throw new ConnectionClosedException(String.valueOf(invalid.getMessage()));
        }
    }

    /** Discards all responses, when the connection ends. */
    void discard() {
        writer.discard();
        discardCompleted();
    }

    /** Discards the completed responses of a connection that has ended. The others are discarded when they complete. */
    void discardCompleted() {
        inFlight.removeIf(request -> {
            boolean completed = request.isCompleted();
            if (completed) {
                request.discardResponse();
            }
            return completed;
        });
    }
}
