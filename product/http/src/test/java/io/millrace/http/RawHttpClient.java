package io.millrace.http;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Utils;

/** Sends exactly the bytes that a test wants, and reads only when it is told to. In its texts, | stands for the end of a line. */
final class RawHttpClient implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("Content-Length: (\\d+)");

    final Socket socket;
    final InputStream in;

    RawHttpClient(Socket socket, InetSocketAddress address) throws IOException {
        this.socket = socket;
        socket.setReceiveBufferSize(128 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(address);
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    RawHttpClient send(String text) throws IOException {
        socket.getOutputStream().write(Utils.utf8(text.replace("|", "\r\n")));
        return this;
    }

    RawHttpClient get(String path) throws IOException {
        return send("GET " + path + " HTTP/1.1||");
    }

    RawHttpClient startPost(String path, long bytes) throws IOException {
        return send("POST " + path + " HTTP/1.1|Content-Length: " + bytes + "||");
    }

    String until(String end) throws IOException {
        String text = "";
        while (!text.endsWith(end)) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("Closed after: " + text);
            }
            text = (text + (char) next).replace("\r\n", "|");
        }
        return text;
    }

    String head() throws IOException {
        return until("||");
    }

    /** The status and the body of the next response. */
    String response() throws IOException {
        String head = head();
        Matcher length = LENGTH.matcher(head);
        byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
        return (head.split(" ", 3)[1] + ' ' + Utils.utf8(body)).strip();
    }

    /** Reads until the port closes the connection. */
    String rest() throws IOException {
        return Utils.utf8(in.readAllBytes()).replace("\r\n", "|");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
