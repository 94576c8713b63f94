package io.millrace.network;

import io.millrace.security.BrokerKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/** The proof of a connection without TLS that it comes from a broker. Owned by the channel's event loop. */
final class BrokerKeyServer {
    private final BrokerKey key;
    private final byte[] challenge = BrokerKey.newChallenge();
    /** Null until it has been received. */
    private byte @Nullable [] proof;

    private BrokerKeyServer(BrokerKey key) {
        this.key = key;
    }

    /** Whether the connection starts with the offer of a proof. */
    static boolean isOffered(ByteBuf first) {
        return first.readableBytes() >= Long.BYTES && first.getLong(first.readerIndex()) == BrokerKey.MAGIC;
    }

    /** Takes the offer from the received bytes, and sends the challenge. */
    static BrokerKeyServer accept(BrokerKey key, ByteBuf first, Channel channel) {
        first.skipBytes(Long.BYTES);
        BrokerKeyServer server = new BrokerKeyServer(key);
        var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(server.challenge));
        return server;
    }

    /** Takes the proof from the received bytes. Returns false if it is not complete yet. */
    boolean receive(ByteBuf received) {
        if (proof == null && received.readableBytes() >= BrokerKey.PROOF_BYTES) {
            proof = new byte[BrokerKey.PROOF_BYTES];
            received.readBytes(proof);
        }
        return proof != null;
    }

    /** Changes if this broker learns of the key later than the other one. */
    boolean isValid() {
        return proof != null && key.isProof(proof, challenge);
    }
}
