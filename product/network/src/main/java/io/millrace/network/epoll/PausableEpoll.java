package io.millrace.network.epoll;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/**
 * Netty's epoll transport, changed so that it never reads a channel that is paused. When the other end closes, Netty would read all that the
 * socket still holds and close the channel, whatever the limits of the connection are. The last requests of a producer with {@code acks=0}
 * would be lost. Here they stay in the socket until their turn comes, and the end of the input follows them, as with the NIO transport.
 *
 * <p>Owned by its event loop.
 */
public record PausableEpoll(IoHandler epoll) implements IoHandler {
    private static final EpollIoEvent WRITABLE = () -> EpollIoOps.EPOLLOUT;

    public static IoHandlerFactory newFactory() {
        IoHandlerFactory netty = EpollIoHandler.newFactory();
        return executor -> new PausableEpoll(netty.newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        Events events = new Events((EpollIoHandle) handle);
        IoRegistration registration = epoll.register(events);
        // A class would have to declare Netty's '<T> T attachment()', which is not type-safe, and which the compiler's
        // checks reject.
        InvocationHandler changesSubmit =
                (_, method, arguments) -> method.getName().equals("submit")
                        ? registration.submit(events.awaited((EpollIoOps) arguments[0]))
                        : method.invoke(registration, arguments);
        return (IoRegistration) Proxy.newProxyInstance(
                IoRegistration.class.getClassLoader(), new Class<?>[] {IoRegistration.class}, changesSubmit);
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

    /** Gives a channel only the events that it waits for. After a reset it would read, so its next read or write has to find that. */
    private static final class Events implements EpollIoHandle {
        private final EpollIoHandle channel;
        private boolean reads;
        private boolean writes;

        Events(EpollIoHandle channel) {
            this.channel = channel;
        }

        /** Takes the events that the channel asks for, and returns those for the kernel. */
        EpollIoOps awaited(EpollIoOps asked) {
            reads = asked.contains(EpollIoOps.EPOLLIN);
            writes = asked.contains(EpollIoOps.EPOLLOUT);
            // The kernel always reports a reset. Level-triggered, it would repeat that until the channel reads again.
            return reads || writes ? asked.without(EpollIoOps.EPOLLRDHUP) : EpollIoOps.EPOLLET;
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
        public void close() throws IOException {
            try {
                channel.close();
            } catch (Exception e) {
                throw new IOException("Cannot close the channel", e);
            }
        }
    }
}
