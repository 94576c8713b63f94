package io.millrace.network;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.api.RequestStats;
import io.millrace.broker.audit.AuditedAccess;
import io.millrace.broker.cluster.ClientControl;
import io.millrace.broker.cluster.join.PeerConnections;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.broker.usage.ProduceStages;
import io.millrace.network.NetworkConfig.ConnectionLimits;
import io.millrace.network.detour.ClientDetours;
import io.millrace.network.epoll.PausableEpoll;
import io.millrace.network.frame.FrameAllocator;
import io.millrace.network.frame.FrameMemory;
import io.millrace.network.frame.FrameReader;
import io.millrace.network.frame.NetworkTraffic;
import io.millrace.network.frame.ResponseMemory;
import io.millrace.network.frame.TlsHandler;
import io.millrace.network.limit.AcceptRates;
import io.millrace.network.limit.ChannelSlot;
import io.millrace.network.limit.ConnectionAcceptor;
import io.millrace.network.limit.ConnectionCounts;
import io.millrace.network.limit.ConnectionQuota;
import io.millrace.network.limit.ConnectionSlots;
import io.millrace.network.stats.CloseReason;
import io.millrace.network.stats.ListenerStats;
import io.millrace.protocol.state.BudgetUsage;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.admission.SharedBudget;
import io.millrace.system.BlockingPool;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners and client connections of a broker, with the event loops that they share. Safe for any thread. */
public final class NetworkServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkServer.class);
    private static final int BACKLOG = 1024;
    private static final long SHUTDOWN_MS_MAX = 500;
    private static final long CHECK_INTERVAL_MS_MIN = 50;
    private static final long CERTIFICATE_CHECK_INTERVAL_MS = 5_000;

    private final NetworkConfig config;
    private final PeerConnections brokers;
    private final Executor blocking;
    private final Executor responseWriters = new BlockingPool("response-writer", BlockingPool.MANY_TASKS);
    private final SharedBudget requestMemory;
    private final FrameMemory frameMemory;
    private final ResponseMemory responseMemory;
    private final ConnectionCounts counts;
    private final ConnectionSlots slots;
    private final AcceptRates rates;
    private final ClientQuotas quotas;
    private final NetworkTraffic traffic = new NetworkTraffic();
    private final ClientDetours detours = new ClientDetours();
    private final RequestStats stats = new RequestStats();
    private final Authorizer authorizer = new Authorizer(new AuditedAccess());
    private final boolean epoll;
    private final ByteBufAllocator allocator;
    private final EventLoopGroup eventLoops;
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();
    private final Map<Channel, Connection> connections = new ConcurrentHashMap<>();
    private final Map<String, ListenerStats> listenerStats = new ConcurrentHashMap<>();
    private final Map<String, TlsListener> tlsListeners = new ConcurrentHashMap<>();
    /** Connections that are being closed because there are too many. */
    private final Set<Channel> closing = ConcurrentHashMap.newKeySet();

    private volatile @Nullable RequestService service;
    private volatile boolean refusingClients;
    private volatile boolean closed;

    /**
     * @param brokers receives the connections of other brokers
     * @param blocking runs handler code that may block
     */
    public NetworkServer(NetworkConfig config, PeerConnections brokers, Executor blocking) {
        this(config, brokers, blocking, Epoll.isAvailable(), PooledByteBufAllocator.DEFAULT);
    }

    public NetworkServer(
            NetworkConfig config,
            PeerConnections brokers,
            Executor blocking,
            boolean epoll,
            ByteBufAllocator allocator) {
        this.config = config;
        this.brokers = brokers;
        this.blocking = blocking;
        this.epoll = epoll;
        this.allocator = allocator;
        this.requestMemory = new SharedBudget("memory for requests", config.queuedRequestBytesMax());
        this.frameMemory = new FrameMemory(config.queuedRequestBytesMax(), requestMemory);
        this.responseMemory = new ResponseMemory(config.queuedRequestBytesMax());
        ConnectionLimits limits = config.connections();
        this.counts = new ConnectionCounts(new ConnectionQuota(limits.connectionsMax(), limits.connectionsPerIpMax()));
        this.slots = new ConnectionSlots(counts);
        this.rates = new AcceptRates(limits.quotaWindows(), System::nanoTime);
        this.quotas = new ClientQuotas(blocking, System::nanoTime, limits.quotaWindows());
        IoHandlerFactory io = epoll ? PausableEpoll.newFactory() : NioIoHandler.newFactory();
        this.eventLoops =
                new MultiThreadIoEventLoopGroup(config.eventLoops(), new DefaultThreadFactory("network", true), io);
        long intervalMs = Math.clamp(limits.idleMsMax() / 4, CHECK_INTERVAL_MS_MIN, limits.stalledMsMax() / 2);
        var _ = eventLoops.scheduleWithFixedDelay(
                this::checkConnections, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    /** Serves clients from now on. Until then their connections are closed, as if the broker did not run yet. */
    public void serve(RequestDispatcher dispatcher) {
        service = new RequestService(dispatcher);
    }

    /** See {@link ClientControl#produceTotals}. */
    public ProduceStages.Totals produceTotals() {
        return stats.produceStages().totals();
    }

    /** See {@link ClientControl#refuseClients}. */
    public void refuseClients(boolean refuse) {
        if (refusingClients != refuse) {
            refusingClients = refuse;
            if (refuse) {
                forEachConnection(Connection::closeClient);
            }
        }
    }

    /** See {@link ClientControl#disconnectClients}. */
    public void disconnectClients() {
        forEachConnection(connection -> {
            if (!connection.peer().equals(Peer.BROKER) && connection.state() instanceof ConnectionState.Client) {
                connection.closeClient();
            }
        });
    }

    /** See {@link ClientControl#sendClientsAway}. */
    public void sendClientsAway(Duration patience) {
        detours.setPatience(patience);
    }

    /** Whether this broker has had no controller for so long that the others may have fenced it. */
    public boolean sendsClientsAway() {
        return detours.isActive();
    }

    private @Nullable RequestService service() {
        return refusingClients ? null : service;
    }

    /**
     * Opens a listener.
     *
     * @param address port 0 selects a free port
     * @param tls null for a listener that accepts no TLS
     * @param sasl null for a listener without SASL
     * @return the bound address
     * @throws IOException if the address cannot be bound
     */
    public InetSocketAddress listen(
            String listenerName, InetSocketAddress address, @Nullable TlsListener tls, @Nullable SaslListener sasl)
            throws IOException {
        Listener listener = new Listener(
                listenerName,
                config,
                requestMemory,
                responseMemory,
                this::service,
                detours,
                quotas,
                brokers,
                blocking,
                responseWriters,
                traffic,
                stats,
                sasl,
                authorizer);
        ChannelFuture bound = bootstrap(listener, tls).bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "Cannot listen on " + Utils.formatAddress(address.getHostString(), address.getPort())
                            + ". Stop the broker or other program that has this port, or choose another address",
                    bound.cause());
        }
        listeners.add(bound.channel());
        counts.addListener(listenerName);
        statsOf(listenerName);
        countChanged();
        if (tls != null && !tls.isOnlyForBrokers()) {
            tlsListeners.put(listenerName, tls);
            var _ = eventLoops.scheduleWithFixedDelay(
                    () -> blocking.execute(tls::reloadCertificates),
                    CERTIFICATE_CHECK_INTERVAL_MS,
                    CERTIFICATE_CHECK_INTERVAL_MS,
                    TimeUnit.MILLISECONDS);
        }
        return (InetSocketAddress) bound.channel().localAddress();
    }

    private ServerBootstrap bootstrap(Listener listener, @Nullable TlsListener tls) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoops)
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.ALLOCATOR, allocator)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        ConnectionAcceptor acceptor = new ConnectionAcceptor(
                                counts,
                                slots,
                                rates,
                                quotas,
                                listener.name(),
                                channel,
                                NetworkServer.this::countChanged);
                        channel.pipeline().addLast(acceptor);
                    }
                })
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accepted(channel, listener, tls);
                    }
                });
        if (config.sendBufferBytes() > 0) {
            bootstrap.childOption(ChannelOption.SO_SNDBUF, config.sendBufferBytes());
        }
        if (config.receiveBufferBytes() > 0) {
            bootstrap.option(ChannelOption.SO_RCVBUF, config.receiveBufferBytes());
        }
        return bootstrap;
    }

    private void accepted(Channel channel, Listener listener, @Nullable TlsListener tls) {
        InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        FrameReader reader = new FrameReader(config.requestBytesMax(), frameMemory);
        Connection connection = new Connection(listener, channel, address, reader);
        connections.put(channel, connection);
        ChannelSlot.of(channel).registered(connection::lastProgressNanos);
        statsOf(listener.name()).track(channel);
        var _ = channel.closeFuture().addListener(_ -> connections.remove(channel));
        channel.pipeline().addLast(connection);
        if (tls == null || tls.isOnlyForBrokers()) {
            if (!config.plaintextBrokers()) {
                connection.identified(Peer.UNAUTHENTICATED);
            }
            connection.updateOwner();
            FrameAllocator reads = new FrameAllocator(reader);
            channel.config().setRecvByteBufAllocator(reads);
            if (tls != null) {
                Runnable addTls = () -> tls.accepted(channel, address, reader, connection);
                channel.pipeline().addFirst(new BrokerTlsDetector(reader, reads, addTls));
            }
        } else {
            tls.accepted(channel, address, reader, connection);
        }
        if (listener.sasl() != null) {
            listener.sasl().accepted(channel, address);
        }
        if (closed) {
            var _ = channel.close();
        }
    }

    /**
     * Changes the connection quotas. If there are more connections than allowed, those that have been idle longest are
     * closed.
     */
    public void updateQuota(ConnectionQuota quota) {
        counts.updateQuota(quota);
        slots.resumeWaiting();
        rates.limit(quota.rates());
        countChanged();
    }

    /**
     * Counts HTTP connections, which share the file descriptors for clients with this server. Returns the number of free ones.
     *
     * @param change negative for closed connections
     */
    public int addHttpConnections(int change, int descriptorsMax) {
        int free = counts.addHttp(change, descriptorsMax);
        if (change < 0) {
            slots.resumeWaiting();
        }
        return free;
    }

    private void countChanged() {
        if (counts.excess() > 0) {
            closeExcess();
        }
    }

    private synchronized void closeExcess() {
        // Counted first: a connection that ends meanwhile then leads to too few closes, and to another call.
        int ending = (int) closing.stream()
                .filter(channel -> ChannelSlot.of(channel).isClient())
                .count();
        int excess = counts.excess();
        if (excess > ending) {
            closeIdleLongest(
                    excess - ending,
                    connection -> !counts.isProtected(connection.listener().name()));
        }
    }

    private void closeIdleLongest(int count, Predicate<Connection> eligible) {
        long now = System.nanoTime();
        List<Channel> idleLongest = connections.entrySet().stream()
                .filter(each -> each.getValue().isOpen() && !closing.contains(each.getKey()))
                .filter(each -> ChannelSlot.of(each.getKey()).isClient() && eligible.test(each.getValue()))
                .map(each -> Map.entry(each.getKey(), each.getValue().lastProgressNanos() - now))
                .sorted(Map.Entry.comparingByValue())
                .limit(count)
                .map(Map.Entry::getKey)
                .toList();
        closing.addAll(idleLongest);
        for (Channel channel : idleLongest) {
            LOG.debug("Closed the connection from {}: max.connections is exceeded", channel.remoteAddress());
            CloseReason.CONNECTION_LIMIT.mark(channel);
            var _ = channel.close().addListener(_ -> closing.remove(channel));
        }
    }

    /** Decides what clients may do, also on open connections. It allows everything until it is given ACLs or super users. */
    public Authorizer authorizer() {
        return authorizer;
    }

    /** Limits what each client may use. Has to follow the cluster metadata. */
    public ClientQuotas clientQuotas() {
        return quotas;
    }

    public NetworkTraffic traffic() {
        return traffic;
    }

    /** Counts the requests of all listeners. */
    public RequestStats requestStats() {
        return stats;
    }

    private ListenerStats statsOf(String listener) {
        return listenerStats.computeIfAbsent(listener, _ -> new ListenerStats());
    }

    public Map<String, ListenerStats> listenerStats() {
        return new TreeMap<>(listenerStats);
    }

    /** Returns when the certificate of each TLS listener expires, in ms since 1970. */
    public Map<String, Long> certificateExpiryMs() {
        Map<String, Long> expiry = new TreeMap<>();
        tlsListeners.forEach((name, tls) -> tls.certificateExpiryMs().ifPresent(ms -> expiry.put(name, ms)));
        return expiry;
    }

    /** Number of open connections of clients, without those that wait. */
    public int connectionCount() {
        return counts.total();
    }

    /** The budgets of all listeners, by their labels in metrics. */
    public Map<String, BudgetUsage> budgets() {
        return Map.of(
                "kafka_requests", requestMemory.usage(),
                "kafka_partial_requests", frameMemory.usage(),
                "kafka_responses", responseMemory.usage());
    }

    /** Memory of the requests that are partly received. */
    long partialRequestBytes() {
        return frameMemory.usage().usedBytes();
    }

    /** Bytes of the requests that are being handled. */
    public long queuedRequestBytes() {
        return requestMemory.used();
    }

    /** Estimated memory of the large responses that are being prepared or sent. */
    long responseBytes() {
        return responseMemory.usage().usedBytes();
    }

    private void checkConnections() {
        long now = System.nanoTime();
        forEachConnection(connection -> connection.check(now));
        countChanged();
    }

    private void forEachConnection(Consumer<Connection> action) {
        connections.forEach((channel, connection) -> channel.eventLoop().execute(() -> action.accept(connection)));
    }

    /**
     * Stops accepting connections and requests, waits up to half a second for the responses in progress, and closes all
     * connections.
     */
    @Override
    public void close() {
        close(SHUTDOWN_MS_MAX);
    }

    /** @param responsesMsMax time to wait for the responses in progress */
    void close(long responsesMsMax) {
        listeners.forEach(listener -> listener.close().awaitUninterruptibly());
        forEachConnection(Connection::drain);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(responsesMsMax);
        for (Channel channel : connections.keySet()) {
            channel.closeFuture().awaitUninterruptibly(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        closed = true;
        connections.forEach((channel, connection) -> channel.eventLoop().execute(() -> {
            connection.close();
            TlsHandler.closeAtOnce(channel);
        }));
        eventLoops.shutdownGracefully(0, SHUTDOWN_MS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
