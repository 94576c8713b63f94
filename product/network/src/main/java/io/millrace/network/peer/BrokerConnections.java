package io.millrace.network.peer;

import io.millrace.network.frame.FrameAllocator;
import io.millrace.network.frame.TlsHandler;
import io.millrace.network.peer.BrokerConnection.ResponseDecoder;
import io.millrace.network.peer.BrokerConnection.ResponseFuture;
import io.millrace.network.peer.RequestKind.Sender;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.ForwardedUser;
import io.millrace.protocol.OperationTransport;
import io.millrace.protocol.RequestFrame;
import io.millrace.replication.follower.CopyRequest;
import io.millrace.replication.follower.FetchedRecords;
import io.millrace.replication.follower.LeaderEndpoints;
import io.millrace.security.BrokerKey;
import io.millrace.security.tls.BrokerTls;
import io.millrace.system.BlockingPool;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to other brokers, with a {@link BrokerConnectionPool} for each broker and {@link RequestKind}. The connections to
 * one broker share an event loop, except for those of further fetchers. The event loops start with the first request. Safe for any thread.
 */
public final class BrokerConnections implements LeaderEndpoints, BrokerRequests, AutoCloseable {
    private static final int CONNECT_MS_MAX = 5_000;
    private static final long TIMEOUT_CHECK_MS = 1_000;
    private static final long SHUTDOWN_MS_MAX = 500;

    /** A broker without power or network does not close its connections. Once it is fenced, another one has its partitions. */
    private static final long FENCED_RESPONSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final int thisBrokerId;
    private final IntFunction<Optional<InetSocketAddress>> addresses;
    private final IntPredicate isFenced;
    private final @Nullable Encryption encryption;
    private final @Nullable BrokerKey key;
    private final long responseNanosMax;
    private final int eventLoopsMax;
    private final Map<Route, Destination> destinations = new ConcurrentHashMap<>();

    /** Resolving a host name can block. */
    private final Executor resolver = new BlockingPool("broker-address", BlockingPool.MANY_TASKS);

    /** On an event loop, a TLS handshake would hold up the replication from all its brokers. */
    private final Executor handshakes = new BlockingPool("broker-tls", 2);

    /** Also has the channels that are still connecting. */
    private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);

    private final AtomicInteger correlationIds = new AtomicInteger();
    /** Null before the first request. Guarded by this object. */
    private @Nullable EventLoopGroup eventLoops;

    /** Senders share this lock, so that none of them uses an event loop that has stopped. Guards {@link #closed}. */
    private final ReadWriteLock closing = new ReentrantReadWriteLock();

    private boolean closed;

    /** @param lane 0, or a higher number for the connections of a further fetcher */
    private record Route(int brokerId, int lane) {}

    /** @param isRequired whether the connections to a broker need TLS */
    public record Encryption(BrokerTls tls, IntPredicate isRequired) {}

    /**
     * @param addresses finds a broker's address by its id; empty if it is not known
     * @param encryption null if this broker has no listener with TLS
     * @param key authenticates this broker without TLS; null if all its connections need TLS
     * @param responseMsMax {@code replica.socket.timeout.ms}
     */
    public BrokerConnections(
            int thisBrokerId,
            IntFunction<Optional<InetSocketAddress>> addresses,
            IntPredicate isFenced,
            @Nullable Encryption encryption,
            @Nullable BrokerKey key,
            long responseMsMax,
            int eventLoopsMax) {
        this.eventLoopsMax = eventLoopsMax;
        this.thisBrokerId = thisBrokerId;
        this.key = key;
        this.addresses = addresses;
        this.isFenced = isFenced;
        this.encryption = encryption;
        this.responseNanosMax = TimeUnit.MILLISECONDS.toNanos(responseMsMax);
    }

    @Override
    public CompletableFuture<FetchedRecords> fetch(int leaderId, FetchRequestData request) {
        return fetch(new Route(leaderId, 0), request);
    }

    @Override
    public LeaderEndpoints forFetcher(int number) {
        return new LeaderEndpoints() {
            @Override
            public CompletableFuture<FetchedRecords> fetch(int leaderId, FetchRequestData request) {
                return BrokerConnections.this.fetch(new Route(leaderId, number % eventLoopsMax), request);
            }

            @Override
            public boolean isArriving(CompletableFuture<FetchedRecords> response) {
                return BrokerConnections.this.isArriving(response);
            }
        };
    }

    private CompletableFuture<FetchedRecords> fetch(Route route, FetchRequestData request) {
        return submit(
                route,
                new RequestKind(CopyRequest.of(request) == null ? Sender.FOLLOWER : Sender.REPAIR, ApiKeys.FETCH),
                encode(ApiKeys.FETCH, FETCH_VERSION, FOLLOWER_CLIENT_ID, null, request),
                FetchedFrame::decode);
    }

    /** A fetch response whose records lie in the received frame. */
    private record FetchedFrame(FetchResponseData response, ByteBuf frame) implements FetchedRecords {
        static FetchedRecords decode(ByteBuf frame) {
            FetchResponseData response = new FetchResponseData();
            try {
                RequestFrame.decode(ApiKeys.FETCH, FETCH_VERSION, frame.nioBuffer(), response);
            } catch (RuntimeException malformed) {
                frame.release();
                throw malformed;
            }
            return new FetchedFrame(response, frame);
        }

        @Override
        public void release() {
            frame.release();
        }
    }

    @Override
    public boolean isArriving(CompletableFuture<FetchedRecords> response) {
        return response instanceof ResponseFuture<FetchedRecords> sent && sent.isArriving();
    }

    @Override
    public <T extends ApiMessage> CompletableFuture<T> send(
            int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
        return exchange(null, brokerId, new RequestKind(Sender.BROKER, key), version, request, response);
    }

    /** Like {@link #send}, for the console and the schema registry: in the name of a user unless that is null. */
    public <T extends ApiMessage> CompletableFuture<T> sendFor(
            @Nullable ForwardedUser user, int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
        RequestKind kind = new RequestKind(user == null ? Sender.REGISTRY : Sender.USER, key);
        return exchange(user, brokerId, kind, version, request, response);
    }

    /** Carries operations to a broker, in the name of a user unless that is null. */
    public OperationTransport operations(int brokerId, @Nullable ForwardedUser user) {
        Sender sender = user == null ? Sender.OPERATION : Sender.USER;
        return (key, version, request, response) ->
                exchange(user, brokerId, new RequestKind(sender, key), version, request, response);
    }

    private <T extends ApiMessage> CompletableFuture<T> exchange(
            @Nullable ForwardedUser user,
            int brokerId,
            RequestKind kind,
            short version,
            ApiMessage request,
            T response) {
        ByteBuffer encoded;
        try {
            encoded = encode(kind.key(), version, BROKER_CLIENT_ID, user, request);
        } catch (RuntimeException notEncodable) {
            return CompletableFuture.failedFuture(notEncodable);
        }
        return submit(new Route(brokerId, 0), kind, encoded, frame -> {
            // Fields of the response can refer to these bytes for as long as the response is used.
            ByteBuffer bytes = ByteBuffer.allocate(frame.readableBytes());
            frame.readBytes(bytes);
            frame.release();
            RequestFrame.decode(kind.key(), version, bytes.flip(), response);
            return response;
        });
    }

    private ByteBuffer encode(
            ApiKeys key, short version, String clientId, @Nullable ForwardedUser user, ApiMessage request) {
        return RequestFrame.encode(key, version, correlationIds.getAndIncrement(), clientId, user, request);
    }

    private <T> CompletableFuture<T> submit(
            Route route, RequestKind kind, ByteBuffer frame, ResponseDecoder<T> decoder) {
        closing.readLock().lock();
        try {
            if (closed) {
                return CompletableFuture.failedFuture(shuttingDown(route.brokerId()));
            }
            ResponseFuture<T> response = new ResponseFuture<>(decoder);
            Destination broker =
                    destinations.computeIfAbsent(route, _ -> new Destination(route.brokerId(), nextEventLoop()));
            broker.loop.execute(() -> broker.pool(kind).send(frame, response));
            return response;
        } finally {
            closing.readLock().unlock();
        }
    }

    private static IOException shuttingDown(int brokerId) {
        return new IOException("Cannot send a request to broker " + brokerId + ": this broker is shutting down");
    }

    /** The pools of one broker. Owned by its event loop. */
    private final class Destination implements BrokerConnectionPool.Connector {
        private final int brokerId;
        private final EventLoop loop;
        private final Map<RequestKind, BrokerConnectionPool> pools = new HashMap<>();
        private boolean stopped;

        Destination(int brokerId, EventLoop loop) {
            this.brokerId = brokerId;
            this.loop = loop;
        }

        BrokerConnectionPool pool(RequestKind kind) {
            if (pools.isEmpty()) {
                var _ = loop.scheduleWithFixedDelay(
                        this::expire, TIMEOUT_CHECK_MS, TIMEOUT_CHECK_MS, TimeUnit.MILLISECONDS);
            }
            return pools.computeIfAbsent(kind, _ -> new BrokerConnectionPool(brokerId, kind, this));
        }

        private void expire() {
            pools.forEach((kind, pool) -> pool.expire(
                    System.nanoTime(),
                    kind.followsLeader() && isFenced.test(brokerId) ? FENCED_RESPONSE_NANOS_MAX : responseNanosMax));
        }

        void stop() {
            stopped = true;
            pools.values().forEach(pool -> pool.failWaiting(shuttingDown(brokerId)));
        }

        @Override
        public boolean canAuthenticate() {
            return tlsToUse() != null || (key != null && (key.isAgreed() || brokerId == thisBrokerId));
        }

        private @Nullable BrokerTls tlsToUse() {
            return encryption != null && encryption.isRequired().test(brokerId) ? encryption.tls() : null;
        }

        /** Without a file descriptor there is no channel, and Netty reports that on another thread. */
        @Override
        public CompletableFuture<BrokerConnection> connect(Runnable onRoom) {
            return CompletableFuture.supplyAsync(() -> addresses.apply(brokerId), resolver)
                    .thenComposeAsync(address -> connect(address, onRoom), loop)
                    .whenCompleteAsync((_, _) -> {}, loop);
        }

        private CompletableFuture<BrokerConnection> connect(Optional<InetSocketAddress> address, Runnable onRoom) {
            if (stopped) {
                return CompletableFuture.failedFuture(shuttingDown(brokerId));
            }
            if (address.isEmpty()) {
                return CompletableFuture.failedFuture(
                        new IOException("Cannot connect to broker " + brokerId + ": its address is not known"));
            }
            BrokerConnection connection = new BrokerConnection(canAuthenticate(), onRoom);
            CompletableFuture<BrokerConnection> connected = new CompletableFuture<>();
            BrokerTls tls = tlsToUse();
            var _ = bootstrap(loop, connection, tls != null)
                    .connect(address.get())
                    .addListener((ChannelFutureListener) done -> opened(brokerId, tls, done, connection, connected));
            return connected;
        }
    }

    private Bootstrap bootstrap(EventLoop loop, BrokerConnection connection, boolean hasTls) {
        return new Bootstrap()
                .group(loop)
                .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS_MAX)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channels.add(channel);
                        if (!hasTls) {
                            channel.config().setRecvByteBufAllocator(new FrameAllocator(connection.reader()));
                            channel.pipeline().addLast(connection);
                        }
                    }
                });
    }

    private void opened(
            int brokerId,
            @Nullable BrokerTls tls,
            ChannelFuture done,
            BrokerConnection connection,
            CompletableFuture<BrokerConnection> connected) {
        if (!done.isSuccess()) {
            connected.completeExceptionally(done.cause());
            return;
        }
        var _ = authenticate(brokerId, tls, done.channel(), connection).whenComplete((_, failure) -> {
            if (failure == null) {
                connected.complete(connection);
            } else {
                connected.completeExceptionally(failure);
            }
        });
    }

    private CompletableFuture<Void> authenticate(
            int brokerId, @Nullable BrokerTls tls, Channel channel, BrokerConnection connection) {
        if (tls != null) {
            return BrokerAuthClient.authenticate(tls, handshakes, channel, connection);
        }
        return key != null && connection.isAuthenticated()
                ? BrokerKeyClient.authenticate(brokerId == thisBrokerId ? key::proofForItself : key::proof, channel)
                : CompletableFuture.completedFuture(null);
    }

    private synchronized EventLoop nextEventLoop() {
        if (eventLoops == null) {
            IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
            eventLoops = new MultiThreadIoEventLoopGroup(eventLoopsMax, new DefaultThreadFactory("brokers", true), io);
        }
        return eventLoops.next();
    }

    /** Fails the requests in flight, and all later ones. */
    @Override
    public void close() {
        closing.writeLock().lock();
        try {
            closed = true;
        } finally {
            closing.writeLock().unlock();
        }
        EventLoopGroup group;
        synchronized (this) {
            group = eventLoops;
            eventLoops = null;
        }
        if (group != null) {
            destinations.values().forEach(broker -> broker.loop.execute(broker::stop));
            // An event loop that stops does not close the channels that its last tasks open.
            group.forEach(loop -> loop.execute(this::closeChannelsOfThisLoop));
            group.shutdownGracefully(0, SHUTDOWN_MS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly();
        }
    }

    private void closeChannelsOfThisLoop() {
        for (Channel channel : channels) {
            if (channel.eventLoop().inEventLoop()) {
                var _ = channel.close();
                TlsHandler.closeAtOnce(channel);
            }
        }
    }
}
