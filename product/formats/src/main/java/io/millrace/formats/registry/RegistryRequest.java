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

    /** The field of the response to a standby's import with the highest id that a schema has or had there. */
    public static final String HIGHEST_USED_ID = "highestUsedId";

    /** The field of the response to {@link #LOST_VERSIONS} with the ids of the schemas that the registry cannot take. */
    public static final String REFUSED_IDS = "refusedIds";

    /** The path at which a primary takes the versions that only its standby has. */
    public static final String LOST_VERSIONS = "/millrace/lost";

    public static RegistryRequest get(String target) {
        return new RegistryRequest("GET", target, "");
    }

    /** A deletion that has failed may have been executed, and a second one could delete another version. */
    public boolean isRepeatable() {
        return !method.equals("DELETE");
    }
}
