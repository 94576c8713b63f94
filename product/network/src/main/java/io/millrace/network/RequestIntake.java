package io.millrace.network;

import io.millrace.network.ConnectionState.Client;
import io.millrace.network.ConnectionState.Serving;
import io.millrace.network.detour.ClientDetours;
import io.millrace.network.frame.FrameReader;
import io.millrace.network.frame.GroupedWrites;
import io.millrace.network.frame.ResponseMemory;
import io.millrace.protocol.ApiRequest;
import io.millrace.security.admission.Requester;
import io.millrace.security.admission.SharedBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the requests of one client connection and passes them to their handlers, several at a time. The socket is not
 * read while the connection or its user has as many requests as allowed, or while the client does not read its
 * responses. A request whose response may be large waits for memory, and the requests behind it wait, too.
 *
 * <p>Owned by the connection's event loop, except for {@link #released}.
 */
final class RequestIntake {
    private static final Logger LOG = LoggerFactory.getLogger(RequestIntake.class);

    private sealed interface State {}

    /** The socket is read, and requests are handled as they arrive. */
    private record Reading() implements State {}

    /** A limit is reached. */
    private record Paused() implements State {}

    /**
     * As {@link Paused}, with a complete request that waits for response memory or for earlier requests. It is decoded again when its turn
     * comes.
     */
    private record Deferred(ByteBuf frame) implements State {}

    /** The shares of the connection's user or address. */
    record Accounts(Requester requester, SharedBudget.Account requests, SharedBudget.Account responses) {
        static Accounts of(Requester requester, Listener listener) {
            return new Accounts(
                    requester,
                    listener.requestMemory().account(requester),
                    listener.responseMemory().account(requester));
        }
    }

    private final Connection connection;
    private final Listener listener;
    private final Channel channel;
    private final FrameReader reader;
    private final ResponseQueue responses;
    private final GroupedWrites writes;
    private final AtomicInteger queuedBytes = new AtomicInteger();
    private final MemoryWait frameMemory;
    private final MemoryWait requestMemory;
    private final MemoryWait responseMemory;
    private volatile State state = new Reading();
    private boolean handling;
    private Accounts accounts;

    RequestIntake(
            Connection connection,
            Listener listener,
            Channel channel,
            FrameReader reader,
            ResponseQueue responses,
            Requester requester) {
        this.connection = connection;
        this.listener = listener;
        this.channel = channel;
        this.reader = reader;
        this.responses = responses;
        this.writes = new GroupedWrites(channel.eventLoop());
        this.frameMemory = new MemoryWait(reader::awaitMemory);
        this.accounts = Accounts.of(requester, listener);
        this.requestMemory = new MemoryWait(onRoom -> accounts.requests().awaitRoom(onRoom));
        this.responseMemory = new MemoryWait(onRoom -> accounts.responses().awaitRoom(onRoom));
        reader.chargeTo(requester);
    }

    /** Sets the owner of further requests. */
    void chargeTo(Requester requester) {
        if (!requester.equals(accounts.requester())) {
            if (state instanceof Deferred(ByteBuf frame)) {
                listener.requestMemory().account(requester).take(frame.readableBytes());
                accounts.requests().giveBack(frame.readableBytes());
            }
            accounts = Accounts.of(requester, listener);
            reader.chargeTo(requester);
        }
    }

    /** Whether requests are being passed to handlers right now. Their responses are written afterwards, together. */
    boolean isHandling() {
        return handling;
    }

    /** Handles the requests that have been received, as far as the limits allow. */
    void handleReceived() {
        if (!(state instanceof Deferred)) {
            handle(null);
        }
    }

    Executor writes() {
        return writes;
    }

    /** Writes the batches of the requests that were handled. Called when no more requests follow for now. */
    void finishWrites() {
        handling = true;
        try {
            writes.finish();
        } finally {
            handling = false;
        }
    }

    /** Continues after a pause, if the limits allow it again. */
    void resume() {
        State paused = state;
        if (handling || paused instanceof Reading || !connection.isOpen()) {
            return;
        }
        @Nullable ByteBuf deferred = paused instanceof Deferred(ByteBuf frame) ? frame : null;
        if (deferred == null ? !mayRead() : !hasResponseRoom()) {
            awaitRequestMemory();
            return;
        }
        state = new Reading();
        handle(deferred);
        finishWrites();
        if (state instanceof Reading && connection.isOpen()) {
            channel.config().setAutoRead(true);
        }
        if (responses.isReady()) {
            connection.wakeUp();
        }
    }

    /** @param deferred a request that comes before those not yet taken from the reader */
    private void handle(@Nullable ByteBuf deferred) {
        handling = true;
        try {
            ByteBuf next = deferred;
            while (connection.state() instanceof Client client) {
                ByteBuf frame = next == null ? nextFrame() : next;
                next = null;
                if (frame == null || !handle(frame, client.service())) {
                    return;
                }
            }
        } catch (InvalidRequestException invalid) {
            connection.rejected(invalid);
        } finally {
            handling = false;
        }
    }

    /** The next complete request; null if there is none, or if a limit is reached. */
    private @Nullable ByteBuf nextFrame() {
        if (!mayRead()) {
            pause();
            return null;
        }
        int size = reader.nextSize();
        if (size < 0) {
            return null;
        }
        ByteBuf frame = reader.next(size, channel.alloc());
        if (frame != null) {
            accounts.requests().take(size);
            queuedBytes.addAndGet(size);
        } else if (reader.isWaitingForMemory()) {
            pause();
            frameMemory.begin();
        }
        return frame;
    }

    /** A frame that has its own buffer continues for as long as that buffer may grow. */
    private boolean mayRead() {
        return reader.isReceivingLargeFrame() || hasRoom();
    }

    private boolean hasRoom() {
        NetworkConfig.ConnectionLimits limits = listener.config().connections();
        return connection.state() instanceof Serving
                && !connection.awaitsPlace()
                && responses.size() < limits.requestsMax()
                && queuedBytes.get() < limits.queuedBytesMax()
                && channel.isWritable()
                && !connection.throttle().isMuted()
                && accounts.requests().hasRoom();
    }

    private boolean hasResponseRoom() {
        return connection.state() instanceof Serving
                && !connection.throttle().isMuted()
                && !responseMemory.isWaiting()
                && !responses.hasLarge();
    }

    private void pause() {
        if (state instanceof Reading) {
            state = new Paused();
        }
        channel.config().setAutoRead(false); // also if it was paused: a connection that gets its place is read again
        awaitRequestMemory();
    }

    private void awaitRequestMemory() {
        if (!accounts.requests().hasRoom()) {
            requestMemory.begin();
        }
    }

    /** Passes a request to its handler. Returns false if the request has to wait. */
    private boolean handle(ByteBuf frame, RequestService service) {
        long startNanos = connection.throttle().startNanos();
        int size = frame.readableBytes();
        if (size >= Short.BYTES && waitsForEarlierRequests(frame.getShort(frame.readerIndex()))) {
            hold(frame);
            return false;
        }
        if (size >= Short.BYTES
                && listener.responseMemory()
                        .delaysDecoding(frame.getShort(frame.readerIndex()), size, accounts.responses())) {
            defer(frame);
            return false;
        }
        ApiRequest decoded = decode(frame, size, service);
        if (listener.detours().isActive() && isSentAway(decoded)) {
            frame.release();
            released(size, accounts);
            connection.closeClient(); // at once: earlier requests may wait for followers that have left
            return false;
        }
        ResponseMemory.Reservation reservation =
                listener.responseMemory().reservation(decoded, size, accounts.responses());
        if (reservation != null) {
            if (responses.hasLarge() || reservation.delaysRequest()) {
                defer(frame);
                return false;
            }
            reservation.reserve();
        }
        if (decoded.header().key() == ApiKeys.PRODUCE) {
            writes.add(size);
        } else {
            writes.finish(); // the request may ask for those records
        }
        InFlightRequest request = new InFlightRequest(connection, decoded, frame, size, accounts, reservation);
        responses.add(request);
        try {
            var _ = service.dispatcher().dispatch(request, decoded).whenComplete(request);
        } finally {
            request.releaseBody();
            if (startNanos != 0) {
                request.handledFor(System.nanoTime() - startNanos);
            }
        }
        return true;
    }

    private boolean isSentAway(ApiRequest request) {
        return ClientDetours.asksForLeaders(request.body())
                && !connection.peer().equals(Peer.BROKER)
                && listener.detours()
                        .sendsAway(connection.clientAddress(), request.header().clientId(), System.nanoTime());
    }

    /**
     * A consumer takes the end of a partition from ListOffsets and from Fetch, whichever response is the later one. An end that is read
     * while a fetch still waits would be lower than the records of that fetch, and Kafka Streams stops at such a negative lag.
     */
    private boolean waitsForEarlierRequests(short apiKey) {
        return apiKey == ApiKeys.LIST_OFFSETS.id && responses.hasUnfinished();
    }

    private ApiRequest decode(ByteBuf frame, int size, RequestService service) {
        try {
            return service.decoder().decode(frame.nioBuffer());
        } catch (RuntimeException invalid) {
            frame.release();
            released(size, accounts);
            throw invalid;
        }
    }

    /** Keeps a request until there is memory for its response, or until the large response before it has been sent. */
    private void defer(ByteBuf frame) {
        hold(frame);
        if (!responses.hasLarge()) {
            responseMemory.begin();
        }
    }

    private void hold(ByteBuf frame) {
        state = new Deferred(frame);
        channel.config().setAutoRead(false);
    }

    /** Returns the memory of a request. Safe for any thread. */
    void released(int bytes, Accounts charged) {
        queuedBytes.addAndGet(-bytes);
        charged.requests().giveBack(bytes);
        if (!(state instanceof Reading)) {
            connection.wakeUp();
        }
    }

    /** Releases the requests that have not been passed to a handler, when the connection ends. */
    void release() {
        writes.finish();
        reader.release();
        if (state instanceof Deferred(ByteBuf frame)) {
            state = new Paused();
            int size = frame.readableBytes();
            frame.release();
            released(size, accounts);
        }
    }

    /** Resumes the intake when a memory budget has room again. Registers one callback at a time. */
    private final class MemoryWait {
        private final Consumer<Runnable> budget;
        private boolean waiting;

        /** @param budget calls back when it has room */
        MemoryWait(Consumer<Runnable> budget) {
            this.budget = budget;
        }

        boolean isWaiting() {
            return waiting;
        }

        void begin() {
            if (!waiting) {
                waiting = true;
                budget.accept(this::onRoom);
            }
        }

        /** Safe for any thread. */
        private void onRoom() {
            try {
                channel.eventLoop().execute(() -> {
                    waiting = false;
                    resume();
                });
            } catch (RejectedExecutionException stopped) {
                LOG.debug("The event loop of connection {} has stopped", connection.id());
            }
        }
    }
}
