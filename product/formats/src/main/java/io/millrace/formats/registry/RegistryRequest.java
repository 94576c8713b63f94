package io.millrace.formats.registry;

/**
 * A request of the registry's REST API.
 *
 * @param target path and query, percent-encoded, such as {@code /subjects/a%2Fb/versions?normalize=true}
 * @param body JSON; empty if there is none
 */
public record RegistryRequest(String method, String target, String body) {
    /** The parameter of an import with which a standby copies its primary's registry. The page then replaces what differs. */
    public static final String AS_STANDBY = "asStandby";

    public static RegistryRequest get(String target) {
        return new RegistryRequest("GET", target, "");
    }

    /** A deletion that has failed may have been executed, and a second one could delete another version. */
    public boolean isRepeatable() {
        return !method.equals("DELETE");
    }
}
