package io.millrace.formats.registry;

/**
 * A response of the registry's REST API.
 *
 * @param status the HTTP status
 * @param body JSON. That of an error has the fields {@code error_code} and {@code message}
 */
public record RegistryResponse(int status, String body) {
    /** Tests if this server, or the one behind a proxy, cannot answer now, although another one may. */
    public boolean isUnavailable() {
        return status == 502 || status == 503 || status == 504;
    }
}
