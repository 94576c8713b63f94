package io.millrace.standby.link;

import io.millrace.api.standby.ProbeClusterCall;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.standby.StandbyLink;

/** Tests whether the primary can connect to its standby, as it must after a planned switch. */
public final class WayBack {
    private WayBack() {}

    public static ProbeClusterCall.Request request(ClusterImage image, StandbyLink link) {
        return new ProbeClusterCall.Request(
                LinkSettings.own(image, link), image.clusterId().toString());
    }

    /** Returns a sentence, or empty text if the primary has connected. A primary of version 1.2 cannot try. Blocks. */
    public static String problem(ClusterAdmin primary, ProbeClusterCall.Request request) {
        return primary.find(ProbeClusterCall.TYPE, request)
                .map(ProbeClusterCall.Result::problem)
                .orElse("");
    }
}
