package io.millrace.network;

/** The life of a connection. Requests are handled in the {@link Client} states only. */
sealed interface ConnectionState {
    /** The first bytes have not arrived yet. They tell whether the other end is a client or a broker. */
    record Unidentified() implements ConnectionState {}

    sealed interface Client extends ConnectionState {
        /** Decodes and handles the next request. Changes when the client authenticates. */
        RequestService service();
    }

    record Serving(RequestService service) implements Client {}

    /** Accepts no more requests, and closes when the responses to the accepted ones have been sent. */
    record Draining(RequestService service) implements Client {}

    /** The other end is a broker. Its channel is now used as a blocking socket. */
    record HandedOver() implements ConnectionState {}

    record Closed() implements ConnectionState {}

    /** Whether the connection still belongs to a client, or may do so. */
    default boolean isOpen() {
        return this instanceof Client || this instanceof Unidentified;
    }

    default ConnectionState withService(RequestService service) {
        return switch (this) {
            case Unidentified _, Serving _ -> new Serving(service);
            case Draining _ -> new Draining(service);
            case HandedOver _, Closed _ -> this;
        };
    }
}
