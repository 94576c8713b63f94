package io.millrace.broker.cluster.join;

import java.io.IOException;

/** This broker has been removed from its cluster. */
public final class BrokerRemovedException extends IOException {
    private static final long serialVersionUID = 1L;

    public BrokerRemovedException() {
        super("This broker has been removed from its cluster. To return with its broker id and its data, start it"
                + " with --join HOST:PORT of a broker of that cluster. To start as a new broker, use another data"
                + " directory");
    }
}
