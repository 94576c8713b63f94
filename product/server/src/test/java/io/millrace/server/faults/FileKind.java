package io.millrace.server.faults;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Every kind of file in a data directory. A file of no kind fails the tests, so that a new one gets its cases. */
enum FileKind {
    IDENTITY("meta/identity"),
    WITNESS("meta\\.witness"),
    CLUSTER("meta/cluster"),
    CLEAN_SHUTDOWN("meta/run"),
    CLOCK("meta/clock"),
    TOPIC_DEFAULTS("meta/topic-defaults"),
    LOG_DIRS("meta/directories"),
    LOG_DIR_ID("meta\\.properties"),
    COMMANDS("meta/commands-\\d+\\.log"),
    IMAGE("meta/snapshot-\\d+\\.image"),
    BROKER_KEY("meta/broker\\.key"),
    CLUSTER_KEY("meta/cluster\\.key"),
    AUTHORITY("meta/ca\\.pem"),
    CERTIFICATE("meta/broker\\.pem"),
    RAFT_WITNESS("meta/ratis/witness"),
    RAFT_VOTE("current/raft-meta"),
    RAFT_VOTERS("current/raft-meta\\.conf"),
    RAFT_OPEN_SEGMENT("current/log_inprogress_\\d+"),
    RAFT_SEGMENT("current/log_\\d+-\\d+"),
    RAFT_SNAPSHOT("sm/snapshot\\.\\d+_\\d+"),
    RAFT_SNAPSHOT_DIGEST("sm/snapshot.*\\.md5"),
    OBSERVER_LOG("observer/log"),
    CHANGES("changes\\.log"),
    DISK_PROBE("pulse"),
    LOCK("(\\.|in_use\\.)?lock"),
    SEGMENT("\\d{20}\\.log"),
    OFFSET_INDEX("\\d{20}\\.index"),
    TIME_INDEX("\\d{20}\\.timeindex"),
    TRANSACTION_INDEX("\\d{20}\\.txnindex"),
    PRODUCERS("\\d{20}\\.snapshot"),
    LEADER_EPOCHS("leader-epoch-checkpoint"),
    TOPIC_ID("partition\\.metadata"),
    SEALED_SEGMENTS("sealed-segments"),
    CLEANER_CHECKPOINT("cleaner-checkpoint"),
    VERIFY_CHECKPOINT("verify-checkpoint"),
    RUN("run-\\d+(\\.stopped)?"),
    JOURNAL("journal[^/]*(/.*)?"),
    CHECKPOINT("checkpoint(-changes)?");

    private final Pattern path;

    FileKind(String end) {
        path = Pattern.compile(".*/" + end);
    }

    static Optional<FileKind> of(String file) {
        return Stream.of(values())
                .filter(kind -> kind.path.matcher(file).matches())
                .findFirst();
    }
}
