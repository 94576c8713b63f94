package io.millrace.protocol;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Header of a request.
 *
 * @param apiVersion the request's version. Unsupported versions are possible only for ApiVersions (KIP-511)
 * @param responseVersion version of the response: {@code apiVersion}, or 0 for an ApiVersions request of an unsupported
 *     version
 * @param clientId empty if the request has none
 */
public record RequestHeader(ApiKeys key, short apiVersion, short responseVersion, int correlationId, String clientId) {}
