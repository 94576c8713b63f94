package io.millrace.protocol;

import org.apache.kafka.common.protocol.ApiMessage;

/** Decoded request. Records and other zero-copy fields of the body are slices of the request's frame. */
public record ApiRequest(RequestHeader header, ApiMessage body) {}
