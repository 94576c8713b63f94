package io.millrace.network.frame;

import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.RequestHeader;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.state.BudgetUsage;
import io.millrace.security.admission.Requester;
import io.millrace.security.admission.SharedBudget;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of large responses. A request that can have one waits until its user's share has room. Its response then counts
 * against the limit until the client has received it: with an estimated size until it is built, with its real size
 * afterwards. Safe for any thread.
 *
 * <p>The estimate is the size of the request, multiplied by how much larger than their requests recent responses of the
 * same kind were.
 */
public final class ResponseMemory {
    /**
     * Requests whose responses grow with the topics, groups and transactions of the cluster, or with the entries of the
     * request. None of them waits for the requests of other clients.
     */
    private static final Set<ApiKeys> LARGE_RESPONSES = EnumSet.of(
            ApiKeys.LIST_OFFSETS,
            ApiKeys.METADATA,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.LIST_GROUPS,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            ApiKeys.DESCRIBE_CLUSTER,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.LIST_CONFIG_RESOURCES,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS);

    /** Heap for the objects of a decoded request and for handling it, per byte of its frame. */
    private static final int HEAP_BYTES_PER_REQUEST_BYTE = 8;
    /** Heap for the objects of a response, per encoded byte. */
    private static final int HEAP_BYTES_PER_RESPONSE_BYTE = 4;
    /**
     * Responses with a smaller estimate never wait, so clients still find their brokers while others read large
     * responses slowly.
     */
    static final int SMALL_BYTES = ResponsePieceWriter.RESPONSE_BYTES_MIN * HEAP_BYTES_PER_RESPONSE_BYTE;
    /**
     * A separate kind, besides the API keys: few clients ask for the metadata of all topics, and that response is much
     * larger.
     */
    private static final int METADATA_OF_ALL_TOPICS = ApiKeys.values().length;

    /**
     * The first of the kinds that operations have by their names. Short requests can have the largest responses, so their estimate is the
     * size of recent responses, and no multiple of the request.
     */
    private static final int FIRST_OPERATION = METADATA_OF_ALL_TOPICS + 1;

    private static final int OPERATION_KINDS = 509;

    private final SharedBudget budget;
    /**
     * Response bytes per request byte, by kind of request. A larger ratio counts immediately, a smaller one gradually.
     */
    private final AtomicLongArray sizeRatios = new AtomicLongArray(FIRST_OPERATION + OPERATION_KINDS);

    public ResponseMemory(long bytesMax) {
        this.budget = new SharedBudget("memory for responses", bytesMax);
    }

    public SharedBudget.Account account(Requester requester) {
        return budget.account(requester);
    }

    /** Whether a frame has to wait before it is decoded, because its objects alone would take much memory. */
    public boolean delaysDecoding(short apiKey, int frameBytes, SharedBudget.Account account) {
        return frameBytes > SMALL_BYTES / HEAP_BYTES_PER_REQUEST_BYTE && canBeLarge(apiKey) && !account.hasRoom();
    }

    private static boolean canBeLarge(short apiKey) {
        return ApiKeys.hasId(apiKey) && LARGE_RESPONSES.contains(ApiKeys.forId(apiKey));
    }

    /** The memory for the response of a request; null if the response cannot be large. */
    public @Nullable Reservation reservation(ApiRequest request, int frameBytes, SharedBudget.Account account) {
        return LARGE_RESPONSES.contains(request.header().key())
                ? reservationForLarge(request, frameBytes, account)
                : null;
    }

    /** The memory for a response that has turned out to be large, whatever its API key. */
    public Reservation reservationForLarge(ApiRequest request, int frameBytes, SharedBudget.Account account) {
        RequestHeader header = request.header();
        Optional<OperationCall> call =
                header.key() == ApiKeys.INCREMENTAL_ALTER_CONFIGS ? OperationCall.in(request.body()) : Optional.empty();
        if (call.isPresent()) {
            return new Reservation(
                    FIRST_OPERATION + Math.floorMod(call.get().name().hashCode(), OPERATION_KINDS),
                    frameBytes,
                    account);
        }
        boolean allTopics = request.body() instanceof MetadataRequestData metadata
                && (metadata.topics() == null
                        || (header.apiVersion() == 0 && metadata.topics().isEmpty()));
        return new Reservation(allTopics ? METADATA_OF_ALL_TOPICS : header.key().id, frameBytes, account);
    }

    /** Whether a request waits for memory. Clients that do not read their responses are then disconnected. */
    public boolean hasWaiters() {
        return budget.hasWaiters();
    }

    public BudgetUsage usage() {
        return budget.usage();
    }

    /** The memory of one response. */
    public final class Reservation {
        private final int kind;
        private final int requestBytes;
        private final SharedBudget.Account account;
        private final AtomicLong reserved = new AtomicLong();

        private Reservation(int kind, int requestBytes, SharedBudget.Account account) {
            this.account = account;
            this.kind = kind;
            this.requestBytes = requestBytes;
        }

        private long estimate() {
            return (long) requestBytes * HEAP_BYTES_PER_REQUEST_BYTE
                    + ratioBase() * sizeRatios.get(kind) * HEAP_BYTES_PER_RESPONSE_BYTE;
        }

        private int ratioBase() {
            return kind >= FIRST_OPERATION ? 1 : Math.max(1, requestBytes);
        }

        /** Whether the request has to wait for memory. */
        public boolean delaysRequest() {
            return estimate() > SMALL_BYTES && !account.hasRoom();
        }

        /** Reserves the estimated size, when the request is passed to its handler. */
        public void reserve() {
            resize(estimate());
        }

        /**
         * Replaces the estimate when the response is built.
         *
         * @param responseBytes without record data, which is sent from its file
         */
        public void measured(int responseBytes) {
            long ratio = responseBytes / ratioBase();
            sizeRatios.updateAndGet(kind, before -> Math.max(ratio, before - (before + 7) / 8));
            resize((long) responseBytes * HEAP_BYTES_PER_RESPONSE_BYTE + ResponsePieceWriter.BUFFERED_BYTES_MAX);
        }

        private void resize(long bytes) {
            long before = reserved.getAndSet(bytes);
            if (bytes > before) {
                account.take(bytes - before);
            } else if (bytes < before) {
                account.giveBack(before - bytes);
            }
        }

        /** Returns the memory when the response has been sent or discarded. Idempotent. */
        public void release() {
            resize(0);
        }
    }
}
