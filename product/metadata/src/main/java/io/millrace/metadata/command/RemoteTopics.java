package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.metadata.remote.RemoteImage;
import io.millrace.metadata.remote.RemoteTopic;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** Lets the state of tiered storage follow the topics and their configuration, whichever command has changed them. */
final class RemoteTopics {
    private RemoteTopics() {}

    /** @param names the topics that were created, deleted or configured */
    static RemoteImage follow(ClusterImage before, ClusterImage after, Set<String> names) {
        RemoteImage remote = after.remote();
        if (LegacyRule.NO_TIERED_STORAGE.appliesTo(after)) {
            return remote;
        }
        if (!remote.topics().isEmpty() && !before.deleted().equals(after.deleted())) {
            for (Uuid id : before.deleted().kept().keySet()) {
                remote = followDeletion(remote, after, id);
            }
        }
        boolean isUpgrade = LegacyRule.NO_TIERED_STORAGE.appliesTo(before);
        for (String name : isUpgrade ? after.topics().keySet() : names) {
            TopicImage earlier = before.topics().get(name);
            if (earlier != null) {
                remote = followDeletion(remote, after, earlier.id());
            }
            TopicImage topic = after.topics().get(name);
            if (topic != null) {
                remote = followConfigs(remote, after, topic);
            }
        }
        return remote;
    }

    private static RemoteImage followDeletion(RemoteImage remote, ClusterImage after, Uuid id) {
        if (after.topicNames().containsKey(id) || after.deleted().kept().containsKey(id)) {
            return remote;
        }
        Uuid currentId = after.deleted().currentId(id);
        return currentId.equals(id) ? remote.discarding(id, after.version()) : remote.moved(id, currentId);
    }

    /** Objects are deleted only on request, even if concurrent changes have turned tiered storage off without one. */
    private static RemoteImage followConfigs(RemoteImage remote, ClusterImage after, TopicImage topic) {
        Map<String, String> configs = after.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        if (TopicTiering.isTrue(configs, TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
            return remote.topics().containsKey(topic.id())
                    ? remote
                    : remote.with(topic.id(), RemoteTopic.create(after.clusterId(), topic.id(), after.version()));
        }
        return TopicTiering.isTrue(configs, TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG)
                ? remote.discarding(topic.id(), after.version())
                : remote;
    }
}
