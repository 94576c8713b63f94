package io.millrace.connect.relay;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.api.connector.WorkerCall;
import jakarta.ws.rs.core.HttpHeaders;
import java.net.URI;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.rest.InternalRequestSignature;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;
import org.jspecify.annotations.Nullable;

/** Sends Kafka Connect's requests to other workers through the cluster, so that workers need no route to each other. */
public final class RelayedRestClient extends RestClient {
    private static final JsonMapper JSON = new JsonMapper();

    private final WorkerCalls calls;

    public RelayedRestClient(AbstractConfig config, WorkerCalls calls) {
        super(config);
        this.calls = calls;
    }

    /** Leaves out the headers: this worker has checked the user's login, which must not be written to a topic. */
    @Override
    public <T> HttpResponse<T> httpRequest(
            String url,
            String method,
            @Nullable HttpHeaders headers,
            @Nullable Object body,
            TypeReference<T> responseType,
            @Nullable SecretKey sessionKey,
            @Nullable String signatureAlgorithm) {
        URI target = URI.create(url);
        String path =
                target.getRawPath().substring(1) + (target.getRawQuery() == null ? "" : '?' + target.getRawQuery());
        try {
            String text = body == null ? "" : JSON.writeValueAsString(body);
            Map<String, String> signature = sessionKey == null || signatureAlgorithm == null
                    ? Map.of()
                    : sign(text, sessionKey, signatureAlgorithm);
            WorkerCall.Reply reply =
                    calls.call(WorkerCalls.workerId(target), WorkerCall.of(method, path, signature, text));
            if (reply.isFailure()) {
                throw new ConnectRestException(reply.status(), reply.message());
            }
            return new HttpResponse<>(
                    reply.status(),
                    Map.of(),
                    reply.body().isEmpty() ? null : JSON.readValue(reply.body(), responseType));
        } catch (JsonProcessingException | GeneralSecurityException e) {
            throw new ConnectRestException(500, "Cannot pass " + method + ' ' + path + " to another worker", e);
        }
    }

    private static Map<String, String> sign(String body, SecretKey key, String algorithm)
            throws GeneralSecurityException {
        Mac mac = Mac.getInstance(algorithm);
        mac.init(key);
        return Map.of(
                InternalRequestSignature.SIGNATURE_ALGORITHM_HEADER,
                algorithm,
                InternalRequestSignature.SIGNATURE_HEADER,
                Base64.getEncoder().encodeToString(mac.doFinal(Utils.utf8(body))));
    }
}
