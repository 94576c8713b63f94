package io.millrace.http;

import io.millrace.security.admission.SharedBudget;
import io.millrace.security.tls.ListenerTls;
import io.millrace.system.BlockingPool;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP or HTTPS port, with its event loops, and a pool for work that blocks. Its public methods are safe for any thread. */
public final class HttpPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);

    /** Connections that wait to be accepted. Many clients of the schema registry can start at the same time. */
    private static final int BACKLOG = 1024;

    final HttpLimits limits;
    final HttpBudgets budgets;
    /** The admitted requests in progress. */
    final SharedBudget places;
    /** Requests whose connections are closed, until their handlers answer. After {@link #close} those may never do so. */
    final Set<RequestAdmission> disconnected = ConcurrentHashMap.newKeySet();

    private final String name;
    private final int eventLoops;
    private final InetSocketAddress address;
    private final ExecutorService threads;

    /** An event loop that is told to stop while it runs a task leaves its channels open. */
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    /** Guarded by this object. */
    private @Nullable EventLoopGroup eventLoop;

    /** Guarded by this object. */
    private int followingPorts;

    /** Guards the changes of the two fields below. */
    private final Object usage = new Object();

    private volatile int connections;
    private boolean isMakingRoom;

    /** @param name of the threads */
    public HttpPort(String name, InetSocketAddress address) {
        this(name, address, HttpLimits.of(address), 1, HttpBudgets.withoutStreams());
    }

    public HttpPort(String name, InetSocketAddress address, HttpLimits limits, int eventLoops, HttpBudgets budgets) {
        this.eventLoops = eventLoops;
        this.budgets = budgets;
        this.places = new SharedBudget("places for requests on this port", limits.requests());
        this.name = name;
        this.address = address;
        this.limits = limits;
        this.threads = new BlockingPool(name, BlockingPool.MANY_TASKS);
    }

    public InetSocketAddress configuredAddress() {
        return address;
    }

    /** Lets {@link #listen} take the first free one of this many following ports if the configured one is taken. */
    public synchronized void allowFollowingPorts(int count) {
        followingPorts = count;
    }

    /** Runs tasks that may block, until the port is closed. */
    public Executor threads() {
        return threads;
    }

    /**
     * Opens the port and returns its address. To be called once, before {@link #close}.
     *
     * @param tls null for plain HTTP
     */
    public synchronized InetSocketAddress listen(@Nullable ListenerTls tls, HttpRoutes.Handler handler)
            throws IOException {
        eventLoop = new MultiThreadIoEventLoopGroup(
                eventLoops, new DefaultThreadFactory(name + "-io", true), NioIoHandler.newFactory());
        ServerBootstrap server = new ServerBootstrap()
                .group(eventLoop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1))
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(1024, 2048, HttpLimits.PIECE_BYTES))
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        new HttpConnection(HttpPort.this, channel, tls, handler).install();
                        channels.add(channel);
                    }
                });
        ChannelFuture bound = server.bind(address).awaitUninterruptibly();
        for (int step = 1; step <= followingPorts && !bound.isSuccess(); step++) {
            bound = server.bind(address.getAddress(), address.getPort() + step).awaitUninterruptibly();
        }
        if (!bound.isSuccess()) {
            close();
            throw bound.cause() instanceof IOException e ? e : new IOException(bound.cause());
        }
        channels.add(bound.channel());
        bound.channel().pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
                LOG.warn(
                        "Cannot accept HTTP connections on {}: {}. Trying again in a second",
                        address,
                        failure.getMessage());
            }
        });
        return (InetSocketAddress) bound.channel().localAddress();
    }

    void addConnections(Channel listener, int change) {
        synchronized (usage) {
            connections += change;
            listener.config().setAutoRead(connections < limits.connections());
            if (connections >= limits.connections() && !isMakingRoom && listener.isOpen()) {
                isMakingRoom = true;
                var _ = GlobalEventExecutor.INSTANCE.schedule(
                        () -> makeRoom(listener), limits.graceMs() / 4, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Closes connections of a full port that have had no admitted request for a while: first those of the address with the most. */
    private void makeRoom(Channel listener) {
        if (connections >= limits.connections()) {
            long now = System.nanoTime();
            channels.stream()
                    .flatMap(channel -> Stream.ofNullable(channel.pipeline().get(HttpConnection.class)))
                    .filter(each -> each.unadmittedNanos(now) > TimeUnit.MILLISECONDS.toNanos(limits.graceMs()))
                    .collect(Collectors.groupingBy(each -> each.address))
                    .values()
                    .stream()
                    .sorted(Comparator.comparingInt(ofAddress -> -ofAddress.size()))
                    .flatMap(List::stream)
                    .limit(Math.ceilDiv(limits.connections(), 2))
                    .forEach(each -> each.close(new IOException("The port is full")));
        }
        synchronized (usage) {
            isMakingRoom = false;
        }
        if (listener.isOpen()) {
            addConnections(listener, 0);
        }
    }

    /** Idle connections must leave room for new clients. Closing one without notice would fail the next request of its client. */
    boolean keepsConnections() {
        return connections <= limits.connections() / 2;
    }

    /** Interrupts no thread: that would close the segment file that it reads. */
    @Override
    public synchronized void close() {
        if (eventLoop != null) {
            var _ = channels.close();
            // TLS delays that close while the socket is full, and an event loop that stops cancels its timeout.
            channels.forEach(channel ->
                    channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise())));
            var _ = eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
            eventLoop = null;
        }
        disconnected.forEach(RequestAdmission::end);
        threads.shutdown();
    }
}
