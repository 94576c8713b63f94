package io.millrace.quorum.ratis;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcType;

/** Registers {@link PeerRpcFactory} with Ratis, which creates this class by reflection. */
public final class PeerRpcType implements RpcType {
    static final PeerRpcType INSTANCE = new PeerRpcType();

    @Override
    public String name() {
        return "MILLRACE";
    }

    @Override
    public PeerRpcFactory newFactory(Parameters parameters) {
        return new PeerRpcFactory(
                parameters.getNonNull(PeerRpcFactory.DEPENDENCIES, PeerRpcFactory.Dependencies.class));
    }
}
