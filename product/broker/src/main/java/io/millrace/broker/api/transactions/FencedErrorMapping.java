package io.millrace.broker.api.transactions;

import org.apache.kafka.common.protocol.Errors;

/** Replaces PRODUCER_FENCED by INVALID_PRODUCER_EPOCH for clients whose request version predates it. */
final class FencedErrorMapping {
    private FencedErrorMapping() {}

    /** @param firstVersion first version of the request whose clients know PRODUCER_FENCED */
    static short forVersion(short errorCode, short version, short firstVersion) {
        return version < firstVersion && errorCode == Errors.PRODUCER_FENCED.code()
                ? Errors.INVALID_PRODUCER_EPOCH.code()
                : errorCode;
    }
}
