package io.millrace.network.peer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.Objects;

/** Passes on the methods that the protocols between brokers use to another socket. Subclasses connect it. */
abstract class DelegatingSocket extends Socket {
    abstract Socket delegate();

    @Override
    public InputStream getInputStream() throws IOException {
        return delegate().getInputStream();
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return delegate().getOutputStream();
    }

    @Override
    public void setSoTimeout(int timeoutMs) throws SocketException {
        delegate().setSoTimeout(timeoutMs);
    }

    @Override
    public void setTcpNoDelay(boolean on) throws SocketException {
        delegate().setTcpNoDelay(on);
    }

    @Override
    public void setKeepAlive(boolean on) throws SocketException {
        delegate().setKeepAlive(on);
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return Objects.requireNonNullElse(delegate().getRemoteSocketAddress(), new InetSocketAddress(0));
    }

    @Override
    public boolean isClosed() {
        return delegate().isClosed();
    }

    @Override
    public void close() throws IOException {
        delegate().close();
    }

    @Override
    public String toString() {
        return delegate().toString();
    }
}
