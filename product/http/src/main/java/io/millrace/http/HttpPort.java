package io.millrace.http;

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
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP or HTTPS port, with its event loops, and a pool for work that blocks. Its public methods are safe for any thread. */
public final class HttpPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);

    /** Connections that wait to be accepted. Many clients of the schema registry can start at the same time. */
    private static final int BACKLOG = 1024;

    final HttpLimits limits;
    final ConnectionBudget budget;

    private final String name;
    private final int eventLoops;
    private final InetSocketAddress address;
    private final ExecutorService threads;

    /** An event loop that is told to stop while it runs a task leaves its channels open. */
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    /** Guarded by this object. */
    private @Nullable EventLoopGroup eventLoop;

    /** Guards the changes of the two fields below. */
    private final Object usage = new Object();

    private volatile int connections;
    private long largeBodyBytes;

    /** @param name of the threads */
    public HttpPort(String name, InetSocketAddress address) {
        this(name, address, HttpLimits.of(address), 1, ConnectionBudget.none());
    }

    public HttpPort(
            String name, InetSocketAddress address, HttpLimits limits, int eventLoops, ConnectionBudget budget) {
        this.eventLoops = eventLoops;
        this.budget = budget;
        this.name = name;
        this.address = address;
        this.limits = limits;
        this.threads = new BlockingPool(name, BlockingPool.MANY_TASKS);
    }

    public InetSocketAddress configuredAddress() {
        return address;
    }

    public HttpLimits limits() {
        return limits;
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
        ChannelFuture bound = new ServerBootstrap()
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
                })
                .bind(address)
                .awaitUninterruptibly();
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
        }
    }

    /** Idle connections must leave room for new clients. Closing one without notice would fail the next request of its client. */
    boolean keepsConnections() {
        return connections <= limits.connections() / 2;
    }

    boolean tryResizeBody(int fromBytes, int toBytes) {
        synchronized (usage) {
            long others = largeBodyBytes - fromBytes;
            boolean fits = toBytes == 0 || others == 0 || others + toBytes <= limits.largeBodyBytes();
            largeBodyBytes = others + (fits ? toBytes : fromBytes);
            return fits;
        }
    }

    /** Interrupts no thread: that would close the segment file that it reads. */
    @Override
    public synchronized void close() {
        if (eventLoop != null) {
            var _ = channels.close();
            var _ = eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
            eventLoop = null;
        }
        threads.shutdown();
    }
}
