package io.millrace.protocol.state;

import java.util.Locale;

/** A kind of state that clients can make grow and that stays in the heap. The shares leave room for requests and records. */
public enum StateKind {
    METADATA(32, "Delete unused topics, ACLs, quotas, users or tokens"),
    GROUPS(8, "Delete unused groups ('millrace group delete GROUP'), lower offsets.retention.minutes"),
    SCHEMAS(8, "Delete unused subjects permanently ('millrace schema delete SUBJECT --permanent')"),
    SEGMENTS(8, "Raise segment.ms and segment.bytes of topics with many segments, lower their retention"),
    PRODUCERS(5, "Reuse producers instead of creating one for each task"),
    CONNECTIONS(4, "Close unused clients ('millrace cluster clients'), lower connections.max.idle.ms"),
    TRANSACTIONS(
            3,
            "Reuse transactional ids, remove idle ones ('millrace transaction expire --prefix PREFIX --idle TIME'), lower transactional.id.expiration.ms"),
    SHARE_SESSIONS(3, "Stop unused share consumers"),
    FETCH_SESSIONS(2, "Stop unused consumers"),
    SHARE_STATE(1, "Delete unused share groups ('millrace group delete GROUP')");

    private final int heapPercent;
    private final String remedy;

    StateKind(int heapPercent, String remedy) {
        this.heapPercent = heapPercent;
        this.remedy = remedy;
    }

    public int heapPercent() {
        return heapPercent;
    }

    /** The name in metrics, reports and messages. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The sentence that tells an operator what to do when the budget is full. */
    public String nextStep() {
        return remedy + ", or raise the heap of the brokers with -Xmx in MILLRACE_JAVA_OPTS.";
    }
}
