package io.millrace.network;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;

/**
 * Netty's epoll transport, changed so that it never reads a channel that is paused. When the other end closes, Netty would read all that the
 * socket still holds and close the channel, whatever the limits of the connection are. The last requests of a producer with {@code acks=0}
 * would be lost. Here they stay in the socket until their turn comes, and the end of the input follows them, as with the NIO transport.
 *
 * <p>Owned by its event loop.
 */
record PausableEpoll(IoHandler epoll) implements IoHandler {
    private static final EpollIoEvent WRITABLE = () -> EpollIoOps.EPOLLOUT;

    static IoHandlerFactory newFactory() {
        IoHandlerFactory netty = EpollIoHandler.newFactory();
        return executor -> new PausableEpoll(netty.newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        Events events = new Events((EpollIoHandle) handle);
        return new Registration(epoll.register(events), events);
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        return epoll.run(context);
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
        return epoll.isCompatible(handleType);
    }

    /** Asks the kernel only for the events that a channel waits for. */
    private record Registration(IoRegistration epoll, Events events) implements IoRegistration {
        @Override
        public long submit(IoOps ops) {
            EpollIoOps wanted = ((EpollIoOps) ops).without(EpollIoOps.EPOLLRDHUP);
            events.reads = wanted.contains(EpollIoOps.EPOLLIN);
            events.writes = wanted.contains(EpollIoOps.EPOLLOUT);
            // The kernel always reports a reset. Level-triggered, it would do so without a pause until the channel reads again.
            return epoll.submit(events.reads || events.writes ? wanted : EpollIoOps.EPOLLET);
        }

        @Override
        public <T> T attachment() {
            return epoll.attachment();
        }

        @Override
        public boolean isValid() {
            return epoll.isValid();
        }

        @Override
        public boolean cancel() {
            return epoll.cancel();
        }
    }

    /** Keeps a reset from a paused channel, which would read. Its next read or write finds the reset. */
    private static final class Events implements EpollIoHandle {
        private final EpollIoHandle channel;
        private boolean reads;
        private boolean writes;

        Events(EpollIoHandle channel) {
            this.channel = channel;
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            if (reads) {
                channel.handle(registration, event);
            } else if (writes) {
                channel.handle(registration, WRITABLE);
            }
        }

        @Override
        public FileDescriptor fd() {
            return channel.fd();
        }

        @Override
        public void registered() {
            channel.registered();
        }

        @Override
        public void unregistered() {
            channel.unregistered();
        }

        @Override
        public void close() throws Exception {
            channel.close();
        }
    }
}
