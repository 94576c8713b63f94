package io.millrace.standby.machine;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Credential;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Request;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes a cluster for the other one of its pair. Pure. */
public final class Descriptions {
    private Descriptions() {}

    public static Primary of(ClusterImage image, Request request) {
        return new Primary(
                image.clusterId().toString(),
                StandbyMarks.link(image).map(StandbyLink::primaryId).orElse(""),
                image.topics().values().stream()
                        .filter(topic -> !InternalTopics.contains(topic))
                        .collect(Collectors.toMap(
                                TopicImage::name,
                                topic -> source(
                                        topic,
                                        request.withDetails() ? StandbyMarks.of(image, topic.name()) : CopyMark.NONE))),
                request.withDetails() ? credentials(image) : List.of(),
                count(image, request.standbyId()),
                request.withDetails() ? settings(image) : 0,
                request.withProgress()
                        ? Optional.of(StandbyMarks.progress(image, request.standbyId()))
                        : Optional.empty(),
                Optional.of(standing(StandbyMarks.role(image, request.standbyId())))
                        .filter(_ -> StandbyMarks.storesRoles(image)));
    }

    /** Returns how often a standby has copied the metadata of this cluster. */
    public static long count(ClusterImage image, String standbyId) {
        return image.state().get(StateParts.COPY_COUNTS, standbyId).orElse(0L);
    }

    static DescribePrimaryCall.Standing standing(PairRole role) {
        return new DescribePrimaryCall.Standing(
                role.epoch(), role.kind(), role.peerLink().map(StandbyStatus.Selection::of), role.otherTopics());
    }

    private static long settings(ClusterImage image) {
        return image.configs().entrySet().stream()
                .flatMap(owner -> owner.getValue().entrySet().stream()
                        .map(each -> owner.getKey().name() + ' ' + each))
                .mapToLong(String::hashCode)
                .sum();
    }

    private static Source source(TopicImage topic, CopyMark mark) {
        boolean isPromoted = !mark.isCopy() && mark.rewind().isPromotion();
        return new Source(
                topic.id().toString(),
                topic.partitions().size(),
                CopyQueries.leaderEpoch(topic),
                isPromoted ? mark.sourceId() : "",
                isPromoted ? mark.rewind().offsets() : List.of());
    }

    static List<Credential> credentials(ClusterImage image) {
        Base64.Encoder base64 = Base64.getEncoder();
        List<Credential> all = new ArrayList<>();
        image.users()
                .forEach((user, credentials) -> credentials.forEach((mechanism, stored) -> all.add(new Credential(
                        user,
                        mechanism,
                        stored.iterations(),
                        base64.encodeToString(stored.salt()),
                        base64.encodeToString(stored.storedKey()),
                        base64.encodeToString(stored.serverKey())))));
        return all;
    }
}
