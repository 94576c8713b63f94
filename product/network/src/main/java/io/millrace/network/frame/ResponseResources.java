package io.millrace.network.frame;

import io.millrace.storage.LogSlice;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Releases the log slices of responses that are not sent. */
public final class ResponseResources {
    private ResponseResources() {}

    /** Releases what a response holds besides memory. Idempotent, so it can follow a response that was sent in part. */
    public static void release(@Nullable ApiMessage response) {
        if (response instanceof FetchResponseData fetch) {
            fetch.responses()
                    .forEach(topic -> topic.partitions().forEach(partition -> {
                        if (partition.records() instanceof LogSlice slice) {
                            slice.release();
                        }
                    }));
        } else if (response instanceof ShareFetchResponseData fetch) {
            fetch.responses()
                    .forEach(topic -> topic.partitions().forEach(partition -> {
                        if (partition.records() instanceof LogSlice slice) {
                            slice.release();
                        }
                    }));
        }
    }
}
